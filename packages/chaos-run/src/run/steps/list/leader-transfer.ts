// Producers and consumers each have their own code for a leader that moves while its broker stays.
import { amidTraffic } from '../dangers.ts'
import { leaderOf, moment } from '../moments.ts'
import { inputOf, isReplicated, need, outputOf } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const leaderTransfer: BatteryStep = {
  name: 'leader-transfer',
  summary: 'The leaders of an input and an output move to other brokers.',
  needs: [
    need(
      (it) => isReplicated(it, outputOf(it)) || isReplicated(it, inputOf(it)),
      'its topics have one replica',
    ),
  ],
  danger: amidTraffic('a leader moved'),
  moments(subject) {
    const faults = [outputOf(subject), inputOf(subject)].flatMap((each) =>
      each && isReplicated(subject, each)
        ? { kind: 'transfer-leader', ...leaderOf(each), for: 2_000 }
        : [],
    )
    return [moment('a transfer of leaders', 2, ...faults)]
  },
}
