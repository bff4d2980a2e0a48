// The module that defines what a system's threads can run. Each thread and the supervisor import it.
import { NodeRandom } from '@actorlog/io-node'
import type { Doors } from '../context.ts'
import { ActorError } from '../errors.ts'
import { doorsOf, type GivenDoors } from '../hosting/node-doors.ts'
import type { AnyKind } from '../kinds.ts'
import { openSharedClock } from './shared-clock.ts'
import type { Vitals } from './vitals.ts'

/** The exports of such a module. */
export interface ThreadModule {
  /** The same kinds in the same order on every thread, as refs contain their numbers. */
  readonly kinds: readonly AnyKind[]
  /** Opens the doors of a node, on its thread; `options` is the thread's `doors` option. */
  readonly openDoors?: (node: string, given: GivenDoors, options: unknown) => Partial<Doors>
}

/** Imports and validates such a module. */
export async function importThreadModule(url: string): Promise<ThreadModule> {
  const module: Partial<ThreadModule> = await import(url)
  if (!Array.isArray(module.kinds)) {
    throw new ActorError('ACTOR_UNKNOWN_KIND', `${url} exports no array called 'kinds'.`)
  }
  return module as ThreadModule
}

/** The doors of a node: those its module opens, with real time and randomness as defaults. */
export function openDoors(
  module: ThreadModule,
  node: string,
  options: unknown,
  vitals: Vitals,
): Doors {
  const given: GivenDoors = {
    clock: openSharedClock(),
    random: new NodeRandom(),
    defer: (run, afterMs) => {
      if (afterMs === undefined) setImmediate(run)
      else setTimeout(run, afterMs)
    },
    block: (section) => vitals.block(section),
  }
  return doorsOf(node, given, (name, doors) => module.openDoors?.(name, doors, options) ?? {})
}
