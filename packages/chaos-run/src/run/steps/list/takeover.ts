// Finds work that is safe to repeat, but not to do twice at the same time, such as a look before an insert.
import type { Aim } from '@actorlog/chaos/plan'
import { takenOver } from '../../faults/performers/takeover.ts'
import { instanceOf, isFromTopic, readsOf } from '../dangers.ts'
import { atEachCall, moment, own } from '../moments.ts'
import { joins, need, outputOf, reads } from '../needs.ts'
import type { BatteryStep, Moment } from '../step.ts'

/** Several heartbeats, at which the other instances learn of the rebalance. */
const PAUSE_MS_MAX = 20_000

export const takeover: BatteryStep = {
  name: 'takeover',
  summary:
    'With [several instances](chaos-run.md#several-instances), an instance is paused until another has taken its records over. That is tried after each call for an input.',
  needs: [
    need(({ instances = 1 }) => instances > 1, 'one instance runs; a file can say instances: 2'),
    joins,
    reads,
  ],
  isQuick: true,
  danger: {
    text: 'another instance got a record that the paused instance still held',
    isPerInput: true,
    appliesTo: isFromTopic,
    isMet: (at) =>
      takenOver(readsOf(at), instanceOf(at), at.fault.fromMs, at.fault.toMs).length > 0,
  },
  moments(subject) {
    const pause = (name: string, after: Aim): Moment =>
      moment(name, 5, { ...own(subject, 'pause-client', { ms: PAUSE_MS_MAX }), after })
    const all = subject.roundTrips
      ? atEachCall(subject, (call) => pause(`a takeover after ${call}`, 'call'))
      : [pause('a takeover', outputOf(subject) ? 'held-send' : 'work')]
    return all.map((each) => ({ ...each, input: { kind: 0, ...each.input, isLasting: true } }))
  },
}
