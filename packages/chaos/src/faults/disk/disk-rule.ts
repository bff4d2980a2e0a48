// Rules for disk calls: selects the calls that a fault's target means, and reports when it acts.
import type { FileOperation } from '@actorlog/io-interfaces'
import type { DiskTarget } from '../../plan/target.ts'
import type { DiskCall, DiskFate } from '../../world/disks.ts'
import type { Removal } from '../../world/hook.ts'
import type { World } from '../../world/world.ts'
import { brokerParty, restartAll } from '../again.ts'
import type { BegunFault } from '../fault.ts'

/** Calls that change files or names. */
export const CHANGES: readonly FileOperation[] = [
  'write',
  'truncate',
  'rename',
  'remove',
  'makeFolder',
  'removeFolder',
]

/** Calls that reach the device. */
export const ALL_OPERATIONS: readonly FileOperation[] = [
  ...CHANGES,
  'open',
  'read',
  'sync',
  'syncFolder',
  'list',
]

/** Asks `fate` about every call of these operations that the target means. */
export function diskRule(
  world: World,
  fault: BegunFault<unknown>,
  operations: readonly string[],
  fate: (call: DiskCall) => DiskFate | undefined,
): Removal {
  const brokers = new Set(fault.brokers())
  const named: Partial<DiskTarget> = 'disk' in fault.target ? fault.target : {}
  const { fileClass, topic, partition } = named
  return world.disks.calls.add((call) => {
    if (!brokers.has(call.broker) || !operations.includes(call.operation)) return undefined
    if (fileClass !== undefined && call.fileClass !== fileClass) return undefined
    if (topic !== undefined && call.topic !== topic) return undefined
    if (partition !== undefined && call.partition !== partition) return undefined
    const found = fate(call)
    if (found !== undefined) fault.fired(`${brokerParty(call.broker)}, ${call.operation}`)
    return found
  })
}

/** Like `diskRule`; brokers whose calls have failed restart when it is removed. */
export function failingDisk(
  world: World,
  fault: BegunFault<unknown>,
  operations: readonly string[],
  fate: (call: DiskCall) => DiskFate | undefined,
): Removal {
  const met = new Set<number>()
  const rule = diskRule(world, fault, operations, (call) => {
    const found = fate(call)
    if (found !== undefined) met.add(call.broker)
    return found
  })
  return () => {
    rule()
    restartAll(world, met)
  }
}
