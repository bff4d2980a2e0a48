// Reads a file of client properties, which may be written for Java or for librdkafka. To librdkafka a backslash is an
// ordinary character.

import { parseProperties } from '@actorlog/config'
import type { Warn } from '@actorlog/user-io'
import type { HostPath } from '@actorlog/user-io/input'
import {
  ConfigProviders,
  faultIn,
  isProviderParameter,
  readTextFile,
  warnOfLiteral,
  withoutHashComments,
} from '@actorlog/user-io/input'
import { Environment } from '../input/variables.ts'

const OF_LIBRDKAFKA =
  /^\s*(sasl\.(username|password|mechanisms|oauthbearer\.(config|method|client\.(id|secret)))|ssl\.(ca|key|certificate)\.location|metadata\.broker\.list|enable\.ssl\.)/
const OF_JAVA = /^\s*(sasl\.jaas\.config|ssl\.truststore\.|ssl\.keystore\.(type|key|certificate))/
/** It needs several lines, which only Java's format can give it. */
const PEM = /^\s*ssl\.\w+\.pem\b/

/** Whose files and variables are meant: those of this process, or of a container. */
interface Surroundings {
  readonly env: Readonly<NodeJS.ProcessEnv>
  readonly hostPath: HostPath
}

const OWN: Surroundings = { env: process.env, hostPath: (path) => path }

/** Names and values, with all placeholders filled in. White space around a value is not a part of it. */
export function readClientProperties(
  path: string,
  warn: Warn,
  { env, hostPath }: Surroundings = OWN,
): [string, string][] {
  const lines = readTextFile(hostPath(path), withoutHashComments).split('\n')
  const has = (names: RegExp): boolean => lines.some((line) => names.test(line))
  const isOfLibrdkafka = has(OF_LIBRDKAFKA) && !has(OF_JAVA)
  const isLiteral = (line: string): boolean =>
    OF_LIBRDKAFKA.test(line) ||
    (isOfLibrdkafka && /^\s*[a-z][\w.]*\.\w+\s*=/.test(line) && !PEM.test(line))
  const escaped = lines.map((line) => (isLiteral(line) ? line.replaceAll('\\', '\\\\') : line))
  const given = Array.from(
    parseProperties(escaped.join('\n'), faultIn(path)),
    ([name, value]) => [name.trim(), value.trim()] as const,
  )
  if (given.length === 0) warn(`${path}: it contains no settings`)
  for (const [name, value] of given) warnOfLiteral(path, name, value, warn)
  const own = withVariables(given, path, warn, env)
  const filled = new ConfigProviders(own, env, hostPath).resolveAll(own, path)
  return [...filled].filter(([name]) => name !== 'config.providers' && !isProviderParameter(name))
}

/** A file for Java alone, in which white space at the end of a value counts, as in a separator. */
export function readJavaProperties(
  path: string,
  warn: Warn,
  { env, hostPath }: Surroundings = OWN,
): [string, string][] {
  const given = parseProperties(readTextFile(hostPath(path), withoutHashComments), faultIn(path))
  return withVariables([...given], path, warn, env)
}

function withVariables(
  given: readonly (readonly [string, string])[],
  path: string,
  warn: Warn,
  env: Surroundings['env'],
): [string, string][] {
  const environment = new Environment(env, warn)
  return given.map(([name, value]) => [
    name,
    environment.fill(name, value, `${path}: ${name.slice(0, 100)}`),
  ])
}
