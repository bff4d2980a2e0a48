// The fault `rebalance-storm`: a member joins and leaves the application's groups.
import { rebalance } from '../../runner/group-members.ts'
import type { Performer } from './performer.ts'

export const rebalanceStorm: Performer = {
  suits: ({ context }) => context.history.groups.size > 0,
  async perform(runner, { params, forMs = 0 }, fired) {
    const { context } = runner
    const { history, world, waits, note } = context
    const endMs = world.nowMs + forMs
    const gapMs = Number(params['gapMs'])
    // A join may time out on a busy machine; the fault's time does not end before one has succeeded.
    let hasJoined = false
    const goesOn = (): boolean =>
      world.nowMs + gapMs < endMs || (!hasJoined && history.members.size > 0)
    do {
      await waits.until(() => history.members.size > 0, endMs - world.nowMs, runner.faults.closed)
      runner.windows.widen()
      const groups = new Map([...history.members.values()].map((each) => [each.group, each]))
      for (const [group, member] of groups) {
        const text = `rebalance-storm: a member joins and leaves group ${group}`
        note({ type: 'fault', kind: 'rebalance-storm', text })
        if (!(await rebalance(context, member))) continue
        hasJoined = true
        fired(`group ${group}`)
      }
    } while (goesOn() && (await waits.sleep(gapMs, runner.faults.closed)))
    return true
  },
}
