// The settings of a start while they are gathered, and the variables that have had a part in them. The images' scripts
// derive settings from variables; the files beside this one do the same to a Block.

import { isListenerSetting } from '@actorlog/config'
import type { Warn } from '@actorlog/user-io'
import { ExplainedError } from '@actorlog/user-io'
import type { ConfigProviders, HostPath } from '@actorlog/user-io/input'
import { CommandError, usageError } from '../../command-error.ts'
import { exitCodes } from '../../exit-codes.ts'
import { imageVariables, isNearMiss, isOfImage, type Variables, whyUnknown } from './variables.ts'

/** A listener for clients, as far as the scripts need to know it. It is validated later. */
export interface BlockListener {
  /** In lower case, as in the names of settings. */
  readonly name: string
  readonly hasTls: boolean
  readonly hasSasl: boolean
}

/** Variables that are not applied, for one reason. */
export interface Unapplied {
  readonly variables: readonly string[]
  readonly why: string
  /** Only a broker has such a setting, so the value is probably a mistake. */
  readonly isMistake: boolean
}

/** Settings with their origins, and the variables beside them. */
export class Block {
  readonly properties: Record<string, string> = {}
  /** The flag, file or variable that each setting is from. */
  readonly origins: Record<string, string> = {}
  readonly variables: Variables
  readonly providers: ConfigProviders
  readonly warn: Warn
  /** Files are read through this. The settings keep the paths as they are written. */
  readonly hostPath: HostPath
  /** Protection that is missing. */
  readonly warnings: string[] = []
  readonly #used = new Set<string>()
  readonly #excluded = new Set<string>()
  readonly #mistakes = new Set<string>()
  readonly #reasons = new Map<string, string>()
  readonly #shared: ReadonlySet<string>

  /** The `shared` variables are also those of an application, and may mean something else to it. */
  constructor(
    variables: Variables,
    providers: ConfigProviders,
    warn: Warn,
    shared: ReadonlySet<string>,
    hostPath: HostPath = (path) => path,
  ) {
    this.hostPath = hostPath
    this.#shared = shared
    this.variables = variables
    this.providers = providers
    this.warn = warn
  }

  set(name: string, value: string, origin: string): void {
    const former = this.origins[name]
    if (former !== undefined) this.skip(former, `another value of ${name} counts`)
    this.properties[name] = value
    this.origins[name] = origin
  }

  /** Sets what is not set yet. */
  setDefault(name: string, value: string, origin: string): void {
    if (this.properties[name] === undefined) this.set(name, value, origin)
    else this.skip(origin, `another value of ${name} counts`)
  }

  /** Takes a setting back, and says why. */
  unset(name: string, why: string): void {
    const origin = this.origins[name]
    if (origin === undefined) return
    if (this.isFromVariable(name)) this.skip(origin, why)
    else this.warn(`${name} has no effect here: ${why}`)
    delete this.properties[name]
    delete this.origins[name]
  }

  /** The value of a setting for one listener. */
  ofListener({ name: listener }: BlockListener, name: string): string | undefined {
    return this.properties[`listener.name.${listener}.${name}`] ?? this.properties[name]
  }

  isFromVariable(name: string): boolean {
    return this.variables.has(this.origins[name] ?? '')
  }

  /** The first of these variables that has a value. */
  variable(...names: readonly string[]): { name: string; value: string } | undefined {
    const name = names.find((each) => this.variables.get(each)?.trim())
    return name === undefined ? undefined : { name, value: this.variables.get(name)?.trim() ?? '' }
  }

  /** The same for `KAFKA_SUFFIX`, and Bitnami's `KAFKA_CFG_SUFFIX`. */
  kafka(suffix: string): { name: string; value: string } | undefined {
    return this.variable(`KAFKA_${suffix}`, `KAFKA_CFG_${suffix}`)
  }

  /** Notes that a variable is applied, though no setting may have it as its origin. */
  use(variable: string): void {
    this.#used.add(variable)
  }

  /** Leaves out of the account a variable that is accounted for elsewhere, such as a line of a file. */
  exclude(variable: string): void {
    this.#excluded.add(variable)
  }

  /** Notes the reason to give if the variable is not applied in the end. */
  skip(variable: string, why: string): void {
    this.#reasons.set(variable, why)
  }

  /** Throws for a value that the brokers cannot take, unless the variable may be the application's. */
  refuse(variable: string, fault: string, meant: 'for brokers' | 'unknown' = 'unknown'): void {
    if (!this.#shared.has(variable)) {
      throw new CommandError(`${variable}: ${fault}`, {
        code: 'USAGE',
        exitCode: exitCodes.usage,
        why: [`correct ${variable}, or unset it for this command if it is your application's`],
      })
    }
    if (meant === 'for brokers') this.#mistakes.add(variable)
    this.skip(variable, meant === 'for brokers' ? fault : "not a broker's value")
  }

  /** Reads the file that a variable names; an error names the variable too. */
  read<T>(variable: string, read: () => T): T {
    try {
      return read()
    } catch (error) {
      throw error instanceof ExplainedError ? usageError(`${variable}: ${error.message}`) : error
    }
  }

  get listeners(): BlockListener[] {
    const items = (name: string): string[][] =>
      (this.properties[name] ?? '')
        .toLowerCase()
        .split(',')
        .flatMap((item) => (item.trim() ? [item.split(':').map((it) => it.trim())] : []))
    const controllers = ['controller', ...items('controller.listener.names').flat()]
    const protocols = items('listener.security.protocol.map')
    const bound = items('listeners')
    return (bound.length > 0 ? bound : items('advertised.listeners')).flatMap(([name = '']) => {
      const protocol = protocols.find(([its]) => its === name)?.[1] ?? name
      if (controllers.includes(name)) return []
      return { name, hasTls: protocol.endsWith('ssl'), hasSasl: protocol.startsWith('sasl') }
    })
  }

  /** The SASL mechanisms of a listener, in lower case. */
  mechanismsOf(listener: BlockListener): string[] {
    const enabled = listener.hasSasl ? this.ofListener(listener, 'sasl.enabled.mechanisms') : ''
    return (enabled ?? '').split(',').flatMap((it) => it.trim().toLowerCase() || [])
  }

  /** Whether any setting about listeners matches, with a value. */
  hasListenerSetting(names: RegExp, values: RegExp = /\S/): boolean {
    return Object.entries(this.properties).some(
      ([name, value]) => isListenerSetting(name) && names.test(name) && values.test(value),
    )
  }

  /**
   * Warns of the variables that are not applied: once, grouped by the reason. Shared variables get no warning. Those
   * that a setting or an image declares, or nearly, are returned as `unapplied`, and the rest are the application's
   * alone.
   */
  account(): { applied: string[]; unapplied: Unapplied[] } {
    const used = new Set([...Object.values(this.origins), ...this.#used])
    const names = imageVariables(this.variables).filter((it) => !this.#excluded.has(it))
    const others = names.filter((it) => !used.has(it))
    for (const { variables, why } of this.#byReason(others.filter((it) => !this.#shared.has(it))))
      this.warn(
        `${variables.join(', ')} ${variables.length === 1 ? 'has' : 'have'} no effect here: ${why}`,
      )
    const isDeclared = (name: string): boolean =>
      this.#reasons.has(name) || isOfImage(name, this.variables) || isNearMiss(name)
    return {
      applied: names.filter((it) => used.has(it)),
      unapplied: this.#byReason(others.filter((it) => this.#shared.has(it) && isDeclared(it))),
    }
  }

  #byReason(names: readonly string[]): Unapplied[] {
    const groups = new Map<string, string[]>()
    for (const name of names) {
      const isEmpty = this.variables.get(name)?.trim() === ''
      const why = isEmpty ? 'no value is given' : (this.#reasons.get(name) ?? whyUnknown(name))
      groups.set(why, [...(groups.get(why) ?? []), name])
    }
    return [...groups].map(([why, variables]) => ({
      variables,
      why,
      isMistake: variables.some((it) => this.#mistakes.has(it)),
    }))
  }
}
