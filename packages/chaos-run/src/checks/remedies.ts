// The remedies that depend on what the requests show: they name that, and advise nothing that is done already.

import { plural } from '@actorlog/io-interfaces/wording'
import { errorCodes, errorOf } from '@actorlog/protocol'
import type { SentRecord } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { retriedRecords } from '../facts/retries.ts'
import type { Answer, Step, Timed } from '../tap/events.ts'
import { type Commit, isStored, type Jump, type PartitionReads } from '../tap/reads.ts'
import type { Send } from '../tap/sends.ts'
import type { Overlap } from './ledger/order.ts'

/** The remedy for sends with acks=0 or acks=1. */
export const SET_ACKS = 'set acks=all on the producer'

const FIRST_START = 'auto.offset.reset=earliest (in kafkajs, fromBeginning: true)'

/** Clients refuse idempotence together with other acks than all. */
export function idempotenceRemedy({ acks }: Pick<Send, 'acks'>): string {
  return `set enable.idempotence=true${acks === -1 ? '' : ', together with acks=all'}`
}

/** For a send that a retry has stored twice. */
export function retryRemedy(send: Pick<Send, 'acks'>): string {
  return `the producer retries without idempotence; ${idempotenceRemedy(send)}`
}

/**
 * For a consumer that has started at the end of a topic. The earliest offset alone is a cure only where a later start
 * finds a commit: any other consumer would repeat the whole topic at each start.
 */
export function startRemedy({ history }: ApplicationEvidence, topic: string): string {
  const commits = history.reads.flatMap((it) => (it.topic === topic ? it.commits : []))
  const first = `for its first start, set ${FIRST_START}`
  const orStore =
    'or store its position with its output, and begin at the earliest offset only if none is stored'
  if (commits.length === 0 && !history.groupTopics.has(topic))
    return `the consumer has no group and starts at the end, so it misses what arrives while it is down; give it a group.id, commit each record after its output, and ${first}; ${orStore}`
  if (commits.length === 0)
    return `the group commits no offsets, so each start begins at the end; commit each record after its output, and ${first}; ${orStore}`
  const groupsOf = (some: readonly Commit[]): number => new Set(some.map((it) => it.group)).size
  const byProcess = [...Map.groupBy(commits, ({ instance }) => instance).values()]
  return groupsOf(commits) > 1 && byProcess.every((own) => groupsOf(own) === 1)
    ? `a new process has another group, so it finds no committed offset and starts at the end; keep the same group.id, and ${first}`
    : `without a committed offset the consumer starts at the end; set ${FIRST_START}`
}

/** `Fetch was answered with NOT_LEADER_OR_FOLLOWER`. */
export function answerStep({ api, errorCode, offset, atMs }: Timed<Answer>): Step {
  const error = errorOf(errorCode).name
  return errorCode === errorCodes.NONE
    ? { atMs, text: `${api} returned ${offset < 0 ? 'no offset' : `offset ${offset}`}` }
    : { atMs, text: `${api} was answered with ${error}`, failure: { api, error } }
}

/** Whether a consumer had only to ask again. */
export function isRetriable(answer: Timed<Answer> | undefined): answer is Timed<Answer> {
  return (
    answer !== undefined &&
    answer.errorCode !== errorCodes.NONE &&
    errorOf(answer.errorCode).retriable
  )
}

/** For records that are stored out of order. Without an overlap, they were sent out of order. */
export function orderRemedy(overlap: Overlap | undefined, isIdempotent: boolean): string {
  if (overlap === undefined)
    return 'the application sends them out of order; process the records of a partition one after another'
  if (isIdempotent)
    return 'a later batch passed one that had failed; if the application sends that again itself, wait for each send before the next, or else upgrade the client'
  if (overlap === 'pipelined')
    return 'several requests are in flight without idempotence; set enable.idempotence=true, or max.in.flight.requests.per.connection=1'
  const how =
    overlap === 'retry'
      ? 'while an earlier one waits for its retry'
      : 'on several connections at once'
  return `batches of a partition are sent without sequence numbers ${how}; upgrade the client, or wait for each send before the next`
}

/**
 * For a record whose attempts, of one process, have all failed. Unless the record `isOwed`, the application may have
 * told its caller of the failure, so the remedy speaks only of the producer.
 */
export function sendRemedy(
  evidence: ApplicationEvidence,
  attempts: readonly SentRecord[],
  isOwed = true,
): string {
  const { result, topic, isIdempotent } = attempts.at(-1)?.send ?? {}
  const start = isOwed ? 'the error of the send is ignored' : 'if the record is needed, it is lost'
  const advice = `send the record again${isOwed ? ', or stop before the commit' : ''}`
  if (result === undefined) return `${start}; no response came, so ${advice}`
  const { name, retriable } = errorOf(result.errorCode)
  if (!retriable)
    return `${start}; ${name} is not retriable, so ${isOwed ? 'stop before the commit, or ' : ''}send the record to a dead-letter topic`
  if (attempts.length > 1)
    return `${start}; ${name} is retriable, but the producer gave up after ${plural(attempts.length, 'attempt')}; raise retries or delivery.timeout.ms, or ${advice}`
  const other = retriedRecords(evidence).find(({ first: { send }, attempts }) => {
    const code = send.result?.errorCode ?? result.errorCode
    return (
      send.topic === topic &&
      attempts.length > 1 &&
      ![result.errorCode, errorCodes.NONE].includes(code)
    )
  })?.first.send.result
  return other === undefined
    ? `${start}; ${name} is retriable, but the producer did not retry; ${isIdempotent ? '' : 'turn its retries on or '}upgrade the client, or ${advice}`
    : `${start}; ${name} is retriable, but the producer does not retry it, as it does ${errorOf(other.errorCode).name}; upgrade the client, or ${advice}`
}

/** For a commit that the coordinator has refused. */
export function commitRemedy(errorCode: number, isOfMember: boolean): string {
  const { name, retriable } = errorOf(errorCode)
  if (errorCode === errorCodes.OFFSET_METADATA_TOO_LARGE)
    return 'commit less metadata than offset.metadata.max.bytes'
  if (retriable) return `${name} is retriable; check the result of each commit, and repeat it`
  if (name === 'REBALANCE_IN_PROGRESS' || name === 'STALE_MEMBER_EPOCH')
    return `after ${name}, poll, and then commit again`
  if (name !== 'UNKNOWN_MEMBER_ID' && name !== 'ILLEGAL_GENERATION')
    return `check the result of each commit; ${name} is not retriable`
  return isOfMember
    ? `after ${name} the member has lost its partitions; poll within max.poll.interval.ms and the session, or take fewer records at a time`
    : 'the commits name no member of the group; commit through the consumer that has joined it'
}

/** The last stored commit before a jump, if OffsetFetch has returned none since. */
export function expiredCommit(reads: PartitionReads, { answer }: Jump): Commit | undefined {
  if (answer?.errorCode !== errorCodes.NONE || answer.offset >= 0) return undefined
  const groups = new Set(reads.commits.map(({ group }) => group))
  // Another group has none of its own.
  return groups.size > 1
    ? undefined
    : reads.commits.findLast((each) => isStored(each) && each.atMs < answer.atMs)
}

/** Why a consumer has left its committed offset, as far as the requests show it. */
export function explainJump(
  reads: PartitionReads,
  jump: Jump,
): { readonly steps: readonly Step[]; readonly remedy?: string } {
  const { answer } = jump
  if (answer === undefined) return { steps: [] }
  const step = answerStep(answer)
  if (isRetriable(answer))
    return {
      steps: [step],
      remedy: `${step.text}, which is retriable, and the consumer reset its position; ask again instead, or upgrade the client`,
    }
  const commit = expiredCommit(reads, jump)
  if (commit?.retentionMs === undefined) return { steps: [step] }
  const { atMs, group, offset, retentionMs } = commit
  return {
    steps: [
      {
        atMs,
        text: `group ${group} committed offset ${offset}, with a retention of ${retentionMs} ms`,
      },
      { ...step, text: `${step.text}: the committed offset had expired` },
    ],
    remedy: `the committed offsets expire, because OffsetCommit asks for a retention of ${retentionMs} ms (retentionTimeMs); set a longer retention in the client, or upgrade to one that leaves it to the broker`,
  }
}
