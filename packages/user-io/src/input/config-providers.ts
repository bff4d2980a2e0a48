// Kafka's config providers, which fill in placeholders such as `${env:NAME}`. Kafka leaves a placeholder that nothing
// fills in as it is, so that its text may become a password; here that is an error.

import { isAbsolute, relative } from 'node:path'
import { parseProperties } from '@actorlog/config'
import { ExplainedError, usageError } from '../explained-error.ts'
import { withoutHashComments } from './comments.ts'
import type { HostPath } from './host-path.ts'
import { faultIn, readTextFile } from './text-file.ts'

const PACKAGE = 'org.apache.kafka.common.config.provider'
/** By the names that they usually get. */
const CLASSES = {
  env: `${PACKAGE}.EnvVarConfigProvider`,
  file: `${PACKAGE}.FileConfigProvider`,
  dir: `${PACKAGE}.DirectoryConfigProvider`,
}
const PLACEHOLDER = /\$\{([^}:]{0,100}):([^}]{0,4096})\}/g
const SECRET = /password|secret|jaas\.config$|\.key$/

/** Whether the setting is the class or a parameter of a provider. Brokers do not get those. */
export function isProviderParameter(name: string): boolean {
  return /^config\.providers\.[^.]+\.(class$|param\.)/.test(name)
}

/** Whether the text has a placeholder of one of Kafka's providers, under its usual name. */
export function hasPlaceholder(text: string): boolean {
  return [...text.matchAll(PLACEHOLDER)].some(([, name = '']) => Object.hasOwn(CLASSES, name))
}

/** The providers that some settings declare. */
export class ConfigProviders {
  readonly #settings: ReadonlyMap<string, string>
  readonly #env: Readonly<NodeJS.ProcessEnv>
  readonly #hostPath: HostPath

  constructor(
    settings: Iterable<readonly [string, string]>,
    env: Readonly<NodeJS.ProcessEnv>,
    hostPath: HostPath = (path) => path,
  ) {
    this.#hostPath = hostPath
    this.#settings = new Map(settings)
    this.#env = env
  }

  /** The value of a setting with its placeholders filled in. An error begins with `where`. */
  resolve(name: string, value: string, where: string = name): string {
    return value.replace(PLACEHOLDER, (placeholder, provider: string, rest: string) => {
      try {
        return this.#valueOf(provider, rest, SECRET.test(name)) ?? placeholder
      } catch (error) {
        if (!(error instanceof ExplainedError)) throw error
        throw usageError(`${where}: a placeholder cannot be filled in: ${error.message}`)
      }
    })
  }

  /** The same for a password that is no setting. It may be generated, so text that names no provider stays. */
  resolvePassword(password: string, where: string): string {
    return this.resolve('', password, where)
  }

  /** The same for several settings, from the file or flag `origin`. */
  resolveAll(settings: Iterable<readonly [string, string]>, origin: string): Map<string, string> {
    return new Map(
      Array.from(settings, ([name, value]) => [
        name,
        this.resolve(name, value, `${origin}: ${name}`),
      ]),
    )
  }

  /** Undefined for text that only looks like a placeholder. */
  #valueOf(provider: string, rest: string, isSecret: boolean): string | undefined {
    const declared = (this.#settings.get('config.providers') ?? '').split(',')
    const own = (name: string): string | undefined =>
      this.#settings.get(`config.providers.${provider}.${name}`)?.trim()
    const type = declared.some((it) => it.trim() === provider) ? own('class') : undefined
    if (type === undefined) {
      const usual = Object.entries(CLASSES).find(([name]) => name === provider)?.[1]
      if (usual !== undefined)
        throw usageError(
          `set config.providers=${provider} and config.providers.${provider}.class=${usual}`,
        )
      // The name is not quoted: it may be a part of a password.
      if (isSecret) throw usageError('config.providers does not declare its provider')
      return undefined
    }
    if (type === CLASSES.env) return this.#variable(rest, own('param.allowlist.pattern'))
    if (type !== CLASSES.file && type !== CLASSES.dir)
      throw usageError(`the provider ${provider} is the Java class ${type}, which cannot be loaded`)
    const [, path, key] = /^((?:[A-Za-z]:(?=[\\/]))?[^:]+):(.+)$/s.exec(rest) ?? []
    if (path === undefined || key === undefined)
      throw usageError(`it must have the form \${${provider}:PATH:KEY}`)
    if (
      own('param.allowed.paths')
        ?.split(',')
        .every((it) => it && !isWithin(it.trim(), path))
    )
      throw usageError(`${path} is not in config.providers.${provider}.param.allowed.paths`)
    return type === CLASSES.file ? this.#property(path, key) : this.#content(path, key)
  }

  #variable(name: string, allowed = '.*'): string {
    let pattern: RegExp
    try {
      pattern = new RegExp(`^(?:${allowed})$`)
    } catch {
      throw usageError('allowlist.pattern is not a regular expression')
    }
    if (!pattern.test(name)) throw usageError(`allowlist.pattern does not match ${name}`)
    const value = this.#env[name]
    if (typeof value !== 'string') throw usageError(`the variable ${name} is not set`)
    return value
  }

  #property(path: string, key: string): string {
    const value = parseProperties(
      readTextFile(this.#hostPath(path), withoutHashComments),
      faultIn(path),
    ).get(key)
    if (value === undefined) throw usageError(`${path} has no ${key}`)
    return value
  }

  #content(folder: string, name: string): string {
    if (/[\\/]/.test(name)) throw usageError(`${name} is not the name of a file in ${folder}`)
    return readTextFile(this.#hostPath(`${folder}/${name}`)).replace(/\n+$/, '')
  }
}

function isWithin(folder: string, path: string): boolean {
  const way = relative(folder, path)
  return !/^\.\.($|[\\/])/.test(way) && !isAbsolute(way)
}
