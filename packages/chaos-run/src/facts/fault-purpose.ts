// Whether a fault of the cluster has brought about what it is for. That it was injected shows nothing yet.

import { faultKind } from '@actorlog/chaos/faults'
import type { PlannedFault } from '@actorlog/chaos/plan'
import type { ApplicationHistory } from '../tap/application-history.ts'
import { partitionName } from '../tap/events.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'

/** The sends that a leader acknowledges, or takes, before a follower has them. */
export function weakSends({ sends, protocol }: ApplicationHistory): readonly Send[] {
  // A single replica has no follower to wait for.
  return sends.all.filter(({ acks, topic }) => acks !== -1 && protocol.replicas.get(topic) !== 1)
}

/** Whether the fault is there to make a leader take sends that its successor lacks. */
export function strandsSends(
  history: ApplicationHistory,
  { kind, params }: Pick<PlannedFault, 'kind' | 'params'>,
): boolean {
  const isIsolation = faultKind(kind)?.name === 'isolate-leader' && params['from'] === 'peers'
  return isIsolation && weakSends(history).length > 0
}

/** Why a fault that acted in this span of time has missed its purpose; undefined if it has not, or has none. */
export function whyMissed(
  history: ApplicationHistory,
  { kind, params }: Pick<PlannedFault, 'kind' | 'params'>,
  fromMs: number,
  toMs: number,
): string | undefined {
  const elections = history.events.flatMap((event) =>
    event.type === 'leader' && event.leader >= 0 && event.atMs >= fromMs && event.atMs <= toMs
      ? [event]
      : [],
  )
  const name = faultKind(kind)?.name
  if (name === 'transfer-leader') return elections.length > 0 ? undefined : 'no leader changed'
  if (!strandsSends(history, { kind, params })) return undefined
  const weak = weakSends(history)
  if (elections.length === 0) return 'no other leader was elected; give it a longer for'
  // What another broker than the successor took in that time, the successor lacks.
  const isStranded = (send: Send): boolean =>
    send.atMs >= fromMs &&
    send.atMs <= toMs &&
    (send.acks === 0 || isAcknowledged(send)) &&
    (elections.find((each) => partitionName(each) === partitionName(send))?.leader ??
      send.broker) !== send.broker
  return weak.some(isStranded)
    ? undefined
    : `the leader that was cut off took none of the records with acks=${weak[0]?.acks}`
}
