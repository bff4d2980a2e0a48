// The shape of a kind of fault: data about it, and `begin`, which acts on the world. One file per kind.
import type { Random } from '@actorlog/io-interfaces'
import type { JsonFields } from '../plan/json.ts'
import type { Target } from '../plan/target.ts'
import type { Removal } from '../world/hook.ts'
import type { World } from '../world/world.ts'

export type FaultFamily =
  | 'process'
  | 'network'
  | 'disk'
  | 'clock'
  | 'resource'
  | 'scheduling'
  | 'protocol'
  | 'cluster'
  | 'client'
  | 'registry'
  | 'application'

/**
 * What a fault may destroy. `safe`: nothing that was acknowledged. `lossy`: one replica's copy of it. `corrupt`: bytes
 * on a broker's disk. `unclean`: what the configuration allows to lose. `hostile`: a peer that breaks the protocol.
 */
export type FaultBudget = 'safe' | 'lossy' | 'corrupt' | 'unclean' | 'hostile'

/** The range of a parameter, for swarms, for people and for the shrinker (which moves towards `mild`). */
export type ParamRange =
  | { readonly type: 'number'; readonly min: number; readonly max: number; readonly mild: number }
  | {
      readonly type: 'choice'
      readonly of: readonly string[]
      readonly mild: string
      /** Values that people may give too, but that are never drawn. */
      readonly also?: readonly string[]
      /** Any text may be given, such as a name. */
      readonly isOpen?: true
    }
  | { readonly type: 'flag'; readonly mild: boolean }

/** One fault that has begun: its parameters and target, and the callback for when it acts. */
export interface BegunFault<Params> {
  readonly id: string
  readonly params: Params
  readonly target: Target
  /** The fault's own random stream. */
  readonly random: Random
  /** Called each time it acts, with the place in words: `broker-2`, `client-1 > broker-3, Produce`. */
  fired(where: string): void
  /** The brokers, links or clients that the target currently resolves to; may be empty. */
  brokers(): readonly number[]
  links(): readonly { readonly from: string; readonly to: string }[]
}

/** A kind of fault. */
export interface FaultKind<Params extends JsonFields = JsonFields> {
  /** `P01`: a letter of its family and a number, as in the catalogue. */
  readonly id: string
  /** `kill`. */
  readonly name: string
  readonly family: FaultFamily
  readonly budget: FaultBudget
  /** One full sentence for users: what happens. Parameters are named in backticks. */
  readonly summary: string
  readonly aims: 'brokers' | 'links' | 'disks' | 'calls' | 'clients' | 'cluster'
  /** It acts on bytes, which only flow on client links: brokers send each other whole messages. */
  readonly isOfBytes?: true
  /** The only APIs that it acts on, whatever its target names. */
  readonly apis?: readonly string[]
  readonly params: { readonly [Name in keyof Params]: ParamRange }
  /** Parameters that people may add, but that are never drawn. */
  readonly optionalParams?: Readonly<Record<string, ParamRange>>
  /** Its duration in swarms; `once` needs no healing. */
  readonly lasts: 'once' | { readonly msMin: number; readonly msMax: number }
  /** Begins the fault; the returned removal heals it. */
  begin(world: World, fault: BegunFault<Params>): Removal | undefined
}

/** Any kind, as tables hold it. */
// biome-ignore lint/suspicious/noExplicitAny: a table holds kinds of all parameters.
export type AnyFaultKind = FaultKind<any>
