// The types in which faults of a live cluster are asked for and reported: in the library, over HTTP and on the command
// line alike.

import type { FaultWords } from '@actorlog/chaos/scenario'
import type { Duration } from '@actorlog/client'

/** How long a fault lasts; without either, until it is healed. */
export interface FaultLimits {
  /** It heals by itself after this time. */
  readonly for?: Duration | undefined
  /** It stops acting after it has fired this often. For faults of requests, links and disks. */
  readonly times?: number | undefined
}

/** A fault as in a scenario file, without its schedule. `actorlog chaos faults` lists kinds and parameters. */
export interface FaultSpec extends FaultLimits {
  /** The kind of the fault, such as `kill`. */
  readonly kind: string
  /** Words such as `broker-2`, `controller` or `leader of orders-0`, or an object as in a scenario file. */
  readonly target?: string | Readonly<Record<string, unknown>> | FaultWords['target']
  /** Those left out are drawn at random. */
  readonly params?: Readonly<Record<string, string | number | boolean>> | FaultWords['params']
  /** Makes the random choices of this fault repeatable. Default: derived from the cluster's seed. */
  readonly seed?: string | number | undefined
}

/** The state of a fault. */
export interface FaultInfo {
  /** Unique within the cluster, such as `kill-1`. */
  readonly id: string
  /** The kind of the fault, such as `kill`. */
  readonly kind: string
  /** What it was aimed at, with roles resolved: `broker-2`, `clients <> broker-1`. */
  readonly target: string
  /** All parameters, the drawn ones too. */
  readonly params: Readonly<Record<string, unknown>>
  /** How often it has acted so far. */
  readonly fired: number
  /** The first 20 places where it has acted: `clients > broker-3, Produce`. */
  readonly places: readonly string[]
  /** Whether the fault has not been healed yet. */
  readonly isActive: boolean
}

/** A fault that stays active until it is healed. `heal` is idempotent. */
export interface Fault extends FaultInfo, AsyncDisposable {
  /** Ends the fault. A second call does nothing. */
  heal(): Promise<void>
}

/** A copy of the current state, as plain data. */
export function infoOf({
  id,
  kind,
  target,
  params,
  fired,
  places,
  isActive,
}: FaultInfo): FaultInfo {
  return { id, kind, target, params, fired, places: [...places], isActive }
}
