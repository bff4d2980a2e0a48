// Reports a hanging transaction as an event, with the commands that end it. All who meet it share one a minute.

import type { MarkerType } from '../admin/log-batches.ts'
import { placeOf } from '../consumer/assigned.ts'
import type { TransactionHangingEvent } from '../events.ts'
import type { Cluster } from '../wire/cluster.ts'

const reportEveryMs = 60_000

/** What is known of a transaction that is left to the operator. */
export interface HangingReport extends Omit<TransactionHangingEvent, 'type' | 'message'> {
  /** The code with which the cluster has refused the marker or, without `producerId`, a look at the transaction. */
  readonly refusedWith?: string | undefined
}

/** For each client: when each transaction was last reported. */
const reported = new WeakMap<Cluster, Map<string, number>>()

export function reportHanging(cluster: Cluster, report: HangingReport): void {
  const times = reported.get(cluster) ?? new Map<string, number>()
  reported.set(cluster, times)
  const now = cluster.doors.clock.now()
  for (const [key, at] of times) if (now - at >= reportEveryMs) times.delete(key)
  const key = `${placeOf(report)} ${report.offset}`
  if (times.has(key)) return
  times.set(key, now)
  const { refusedWith: _, ...fields } = report
  cluster.events.emit({ type: 'transactionHanging', message: messageOf(report), ...fields })
}

function messageOf(report: HangingReport): string {
  const { topic, partition, offset, producerId, transactionalId, outcome, refusedWith } = report
  const held = `${topic}-${partition}: readers of committed records wait at offset ${offset}`
  const command = (verb: MarkerType): string =>
    `actorlog txn ${verb} -t ${topic} -p ${partition} --start-offset ${offset}`
  const cure =
    outcome === undefined
      ? `Find out how it has ended, as a wrong choice loses or invents records. Then run '${command('commit')}' or '${command('abort')}'`
      : `Its outcome was ${outcome}, so run '${command(outcome)}'`
  const refusal = (request: string, rightIsMissingAt: string, right: string): string =>
    `The cluster has refused ${request} with ${refusedWith}${refusedWith === rightIsMissingAt ? `, as this client lacks ${right}` : ''}`
  if (producerId === undefined)
    return `${held}, for a transaction that may be live or hang. ${refusal('to describe it', 'TOPIC_AUTHORIZATION_FAILED', 'Read on the topic')}. If it hangs: ${cure}`
  if (transactionalId === undefined && outcome === undefined)
    return `${held}, for a transaction of producer ${producerId}, which no coordinator names. It may be live, if this client lacks Describe on its transactional id. If it hangs: ${cure}`
  const id = transactionalId === undefined ? '' : ` (transactional id ${transactionalId})`
  const found = `${held}, for a transaction of producer ${producerId}${id}, which its coordinator will not end. ${cure}`
  if (refusedWith === undefined) return found
  return `${found}. ${refusal('the marker', 'CLUSTER_AUTHORIZATION_FAILED', 'Alter on the cluster')}`
}
