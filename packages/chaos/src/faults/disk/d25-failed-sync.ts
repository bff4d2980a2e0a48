// A sync fails as on Linux, the broker restarts with the same page cache, and later the power fails. The failed bytes
// are readable until then, so only the power failure shows whether the broker has written them again.
import type { Removal } from '../../world/hook.ts'
import { allOf, brokerParty, restartAll } from '../again.ts'
import type { FaultKind } from '../fault.ts'
import { diskRule } from './disk-rule.ts'

type FailedSyncParams = {
  readonly nth: number
  readonly restartMs: number
  readonly powerMs: number
}

/** Fails one sync of each broker, restarts it, and fails its power; it starts again when it heals. */
export const failedSync: FaultKind<FailedSyncParams> = {
  id: 'D25',
  name: 'failed-sync',
  family: 'disk',
  budget: 'lossy',
  summary:
    'The `nth` sync fails, and its bytes stay in the page cache without ever reaching the disk. The broker restarts after `restartMs`, and its power fails `powerMs` later.',
  aims: 'disks',
  params: {
    nth: { type: 'number', min: 1, max: 20, mild: 1 },
    restartMs: { type: 'number', min: 10, max: 1000, mild: 10 },
    powerMs: { type: 'number', min: 100, max: 10000, mild: 100 },
  },
  lasts: { msMin: 5000, msMax: 20000 },
  begin(world, fault) {
    const { nth, restartMs, powerMs } = fault.params
    const syncs = new Map<number, number>()
    const timers: Removal[] = []
    const failed: number[] = []
    const restart = (broker: number): void => {
      restartAll(world, [broker])
      timers.push(world.later(Math.round(powerMs), () => cutPower(broker)))
    }
    const cutPower = (broker: number): void => {
      if (world.processes.powerFail(broker, 'nothing', fault.random))
        fault.fired(`${brokerParty(broker)}, power`)
    }
    const rule = diskRule(world, fault, ['sync'], ({ broker }) => {
      const count = (syncs.get(broker) ?? 0) + 1
      syncs.set(broker, count)
      if (count !== Math.round(nth)) return undefined
      failed.push(broker)
      timers.push(world.later(Math.round(restartMs), () => restart(broker)))
      return { type: 'fail', code: 'EIO' }
    })
    return () => {
      allOf([rule, ...timers])()
      // A broker that still has a failed directory needs its restart.
      restartAll(world, failed)
    }
  },
}
