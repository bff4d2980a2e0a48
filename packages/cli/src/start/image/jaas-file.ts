// The JAAS file that a JVM option names. It gives a listener the entries that its own settings lack.

import type { StaticUser } from '@actorlog/access'
import { formatJaas, type JaasEntry, parseJaasFile } from '@actorlog/config'
import { readTextFile, withoutSlashComments } from '@actorlog/user-io/input'
import { usageError } from '../../command-error.ts'
import type { Block } from './block.ts'

/** The variables whose options reach a broker's JVM; of two values for one property, the later counts. */
const JVM_OPTIONS = [
  'JAVA_TOOL_OPTIONS',
  'JDK_JAVA_OPTIONS',
  'KAFKA_HEAP_OPTS',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_JMX_OPTS',
  'KAFKA_OPTS',
  'EXTRA_ARGS',
  '_JAVA_OPTIONS',
]
/** SCRAM has its users in the cluster, not in the file. */
const MODULES = {
  plain: 'org.apache.kafka.common.security.plain.PlainLoginModule',
  oauthbearer: 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule',
}
/** Kerberos is refused where it is the only mechanism. */
const BUILT_IN = /^org\.apache\.kafka\.|\.Krb5LoginModule$/

/** A JAAS file, and the variable that leads to it. */
export interface JaasFile {
  readonly path: string
  readonly origin: string
}

export function namedJaasFile(block: Block): JaasFile | undefined {
  const named = systemProperties(block).get('java.security.auth.login.config')
  // A second `=` tells Java to read no other file.
  return named && { path: named.value.replace(/^=?(file:(\/\/)?)?/, ''), origin: named.origin }
}

/** The file is read only if a listener needs it: the variable may be meant for Java clients. */
export function applyJaasFile(block: Block, { path, origin }: JaasFile): void {
  block.skip(origin, 'there is no JVM, and no listener needs the JAAS file')
  let sections: ReadonlyMap<string, readonly JaasEntry[]> | undefined
  for (const listener of block.listeners) {
    for (const [mechanism, module] of Object.entries(MODULES)) {
      const setting = `listener.name.${listener.name}.${mechanism}.sasl.jaas.config`
      if (!block.mechanismsOf(listener).includes(mechanism) || setting in block.properties) continue
      sections ??= block.read(origin, () => sectionsIn(path, block))
      const entries = sections.get(`${listener.name}.KafkaServer`) ?? sections.get('KafkaServer')
      if (entries === undefined) throw usageError(`${origin}: ${path} has no section KafkaServer`)
      // Of two modules with the same option, Kafka takes the first.
      const own = entries.filter((entry) => entry.module === module).reverse()
      const foreign = entries.find((entry) => !BUILT_IN.test(entry.module))?.module
      if (own.length === 0 && foreign !== undefined)
        throw usageError(
          `${origin}: ${path} names the Java class ${foreign}, which cannot be loaded`,
        )
      const options = own.flatMap(({ options }) => [...options])
      const filled = block.read(origin, () => withProperties(options, path, block))
      block.set(setting, formatJaas({ module, options: filled }), origin)
    }
  }
}

/** The value of `sasl.jaas.config` for these users. */
export function plainJaas(users: readonly Pick<StaticUser, 'name' | 'password'>[]): string {
  const options = new Map(users.map(({ name, password }) => [`user_${name}`, password]))
  return formatJaas({ module: MODULES.plain, options })
}

function sectionsIn(path: string, block: Block): Map<string, JaasEntry[]> {
  const sections = parseJaasFile(readTextFile(block.hostPath(path), withoutSlashComments))
  if ('fault' in sections) throw usageError(`${path}: ${sections.fault}`)
  return sections
}

/** Java fills in `${name}` from its system properties, and refuses a name that it does not know. */
function withProperties(
  options: readonly (readonly [string, string])[],
  path: string,
  block: Block,
): Map<string, string> {
  const properties = systemProperties(block)
  const filled = (option: string, value: string): string =>
    value.replace(/\$\{([^}]{0,200})\}/g, (_, name: string) => {
      const property = properties.get(name)
      if (property !== undefined) return property.value
      throw usageError(`${path}: ${option} has a placeholder that no -D option fills in`)
    })
  return new Map(options.map(([option, value]) => [option, filled(option, value)]))
}

function systemProperties(block: Block): Map<string, { value: string; origin: string }> {
  return new Map(
    JVM_OPTIONS.flatMap((origin) =>
      Array.from(
        block.variables.get(origin)?.matchAll(/(?:^|[\s"'])-D([^\s=]+)=("[^"]*"|'[^']*'|\S*)/g) ??
          [],
        ([, name = '', value = '']) =>
          [name, { value: value.replace(/^["']|["']$/g, ''), origin }] as const,
      ),
    ),
  )
}
