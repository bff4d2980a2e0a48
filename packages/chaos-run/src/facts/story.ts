// The sentences that a record's story is made of.
import { errorOf } from '@actorlog/protocol'
import type { ApplicationHistory } from '../tap/application-history.ts'
import { partitionName, type RunEvent, type Step, type TopicPartition } from '../tap/events.ts'
import type { Acknowledgement, Commit, Fetched } from '../tap/reads.ts'
import type { RecordSummary } from '../tap/record-summary.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'

/** A longer story keeps its beginning and its end. */
const STEPS_MAX = 14
/** So many items keep a sentence on one line. */
export const ITEMS_MAX = 4
/** Of missing records; two lines of a terminal. */
const NAMES_MAX = 10

/** The first few items of a list. */
export function firstOf(items: readonly string[]): string {
  return [...items.slice(0, ITEMS_MAX), ...(items.length > ITEMS_MAX ? ['…'] : [])].join(', ')
}

/** `key "orders-3", key "orders-7" and 12 more`. */
export function namesOf(
  records: readonly { readonly record: RecordSummary; readonly label?: string }[],
  count: number = records.length,
): string {
  const names = labelsOf(records)
  return `${names.join(', ')}${count > names.length ? ` and ${count - names.length} more` : ''}`
}

/** The labels that `namesOf` shows. */
export function labelsOf(records: Parameters<typeof namesOf>[0]): string[] {
  return records.slice(0, NAMES_MAX).map(({ record, label }) => label ?? record.label)
}

/** The request and the response for the record at `index` of a batch. */
export function sendSteps(send: Send, index: number, verb = 'sent'): Step[] {
  const settings = [
    `acks=${send.acks === -1 ? 'all' : send.acks}`,
    ...(send.isTransactional ? ['in a transaction'] : send.isIdempotent ? [] : ['not idempotent']),
  ]
  const text = `${verb} to ${partitionName(send)} on broker ${send.broker} (${settings.join(', ')})`
  const { atMs, result } = send
  if (result === undefined)
    return [{ atMs, text: send.acks === 0 ? text : `${text}; no response came` }]
  const error = errorOf(result.errorCode).name
  const outcome = isAcknowledged(send)
    ? { text: `acknowledged at offset ${result.baseOffset + index}` }
    : { text: `refused with ${error}`, failure: { api: 'Produce', error } }
  return [
    { atMs, text },
    { atMs: result.atMs, ...outcome },
  ]
}

export function fetchStep(
  place: TopicPartition,
  offset: number,
  { atMs }: Fetched,
  verb = 'fetched',
): Step {
  return { atMs, text: `${verb} from ${partitionName(place)} at offset ${offset}` }
}

export function commitStep(place: TopicPartition, commit: Commit | Acknowledgement): Step {
  if ('from' in commit)
    return { atMs: commit.atMs, text: `share group ${commit.group} acknowledged it` }
  const how = commit.isTransactional ? ' in a transaction' : ''
  const text = `group ${commit.group} committed offset ${commit.offset} of ${partitionName(place)}${how}`
  return { atMs: commit.atMs, text }
}

/** An event as a sentence. */
export function eventText(event: RunEvent): string {
  const { subject = 'the application' } = event
  switch (event.type) {
    case 'started':
      return `${subject} was started`
    case 'stopped':
      return event.killed === undefined
        ? `${subject} was asked to stop`
        : `${subject} was killed, since ${event.killed}`
    case 'baseline':
      return 'the run without faults began'
    case 'faults':
      return 'the run without faults ended'
    case 'step':
      return event.name === undefined ? 'the faults of the file began' : `step ${event.name}`
    case 'terminated':
      return `${subject} was sent SIGTERM ${event.text}`.trimEnd()
    case 'crashed':
      return `${subject} ${event.exit ?? 'was killed'} ${event.text}`.trimEnd()
    case 'paused':
      return `${subject} was paused ${event.text}`
    case 'exited':
      return `${subject} ${event.text}`
    case 'fault':
      return event.text
    case 'healed':
      return event.sinceMs === undefined
        ? 'all faults were healed'
        : 'the faults ended early, since the application has not resumed'
    case 'leader': {
      if (event.leader < 0) return `${partitionName(event)} lost its leader`
      const epoch = event.epoch === undefined ? '' : `, in epoch ${event.epoch}`
      return `broker ${event.leader} became the leader of ${partitionName(event)}${epoch}`
    }
    default:
      return event satisfies never
  }
}

/** The events of these types within a span of time. */
export function eventSteps(
  history: ApplicationHistory,
  types: readonly RunEvent['type'][],
  fromMs: number,
  toMs: number,
): Step[] {
  return history.events
    .filter(({ type, atMs }) => types.includes(type) && atMs >= fromMs && atMs <= toMs)
    .map((event) => ({ atMs: event.atMs, text: eventText(event) }))
}

/** Whether an event can make a send fail or be lost. An error of another request, or of a service, cannot. */
export function mayFailSend(event: RunEvent): boolean {
  if (event.type !== 'fault') return true
  if (event.kind === 'request-errors') return /^(Produce|\w+Txn)$/.test(event.api ?? '')
  return !isServiceFault(event)
}

export function isServiceFault(event: RunEvent): boolean {
  return event.type === 'fault' && event.kind?.includes('service') === true
}

/** The last fault that began before this time, of those that can make a send fail. */
export function lastFault({ events }: ApplicationHistory, atMs: number): Step[] {
  const last = events.findLast((it) => it.type === 'fault' && it.atMs <= atMs && mayFailSend(it))
  return last === undefined ? [] : [{ atMs: last.atMs, text: eventText(last) }]
}

/** The steps in order of time, and then the violation. */
export function storyOf(steps: readonly Step[], violation: string, atMs = 0): readonly Step[] {
  const sorted = steps.toSorted((a, b) => a.atMs - b.atMs)
  const omitted = sorted.length - STEPS_MAX
  const cut = sorted[STEPS_MAX / 2]
  if (omitted > 1 && cut !== undefined)
    sorted.splice(STEPS_MAX / 2, omitted, { atMs: cut.atMs, text: `… ${omitted} more steps` })
  return [...sorted, { atMs: Math.max(atMs, sorted.at(-1)?.atMs ?? 0), text: violation }]
}
