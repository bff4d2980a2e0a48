// The findings of an `expect` command that fails. For the ids that it prints, they tell what happened to the records.

import { plural } from '@actorlog/io-interfaces/wording'
import type { SentRecord } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { endAfter, withHolds, within } from '../facts/exposure.ts'
import { extrasOf, feedsOf } from '../facts/feed.ts'
import { commitStep, eventText, firstOf, storyOf } from '../facts/story.ts'
import type { DroppedRecord } from '../tap/application-history.ts'
import type { Step } from '../tap/events.ts'
import { fieldOf } from '../tap/record-fields.ts'
import type { RecordSummary } from '../tap/record-summary.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { traceOf } from './explain-output.ts'
import { ANSWER_AFTER_ACK, unstoredSteps } from './explain-unstored.ts'
import { type ApplicationFinding, type Check, named } from './finding.ts'

/** A simulation hands the stories of so many records to the process that runs the commands. */
const STORIES_MAX = 2_000
/** Work on a record may go on this long after its commit. */
const AFTER_COMMIT_MS = 1_000

/** What happened to one record that was fed, or that the application made and could not store, as plain data. */
export interface InputStory {
  readonly id: string
  readonly record: NonNullable<ApplicationFinding['record']>
  readonly steps: readonly Step[]
  readonly fetches: number
  /** A fault acted between its first fetch and its commit, or just after. */
  readonly metFault: boolean
  /** The instance that committed it was killed or stopped right afterwards. */
  readonly endedAfterCommit: boolean
  /** The application made it, and no broker has acknowledged it. */
  readonly isUnstored?: true
}

/** A command that exited with an error. */
export interface CommandFailure {
  /** The command as a line, and a clause such as `exited with code 1`. */
  readonly line: string
  readonly exit: string
  readonly output: readonly string[]
  /** The ids that it printed. */
  readonly ids: Readonly<Record<'missing' | 'twice', readonly string[]>>
}

export const commandFailed: Check = {
  name: 'command-failed',
  promise: 'the commands of expect succeed',
  breach: 'a command of expect fails',
  applies: ({ plan }, { skipsCommands }) =>
    (plan.expect ?? []).some((each) => 'command' in each) ? skipsCommands !== true : undefined,
  // Only the world can run a command; it hands in what `explainCommand` has made of the failure.
  find: (_, __, { findings = [] }) => findings,
}

/** The id in a line such as `missing orders-17` or `twice: orders-3`. */
export function printedId(
  line: string,
): { readonly kind: 'missing' | 'twice'; readonly id: string } | undefined {
  const [, word, id] = /^\s*(missing|twice):?\s+(\S+)\s*$/i.exec(line) ?? []
  return id === undefined
    ? undefined
    : { kind: word?.toLowerCase() === 'twice' ? 'twice' : 'missing', id }
}

/** The stories of the first records whose field `by` is one of `ids`, or of any; without a feed, of lost ones. */
export function inputStories(
  evidence: ApplicationEvidence,
  by: string,
  ids?: ReadonlySet<string>,
): InputStory[] {
  return (feedsOf(evidence.plan).length > 0 ? fedStories : unstoredStories)(evidence, by, ids)
}

function unstoredStories(
  evidence: ApplicationEvidence,
  by: string,
  ids?: ReadonlySet<string>,
): InputStory[] {
  const { history } = evidence
  const traces = new Map<string, { attempts: SentRecord[]; dropped: DroppedRecord[] }>()
  const traceFor = ({ text }: RecordSummary): ReturnType<typeof traces.get> => {
    const id = fieldOf(text, by)
    if (id === undefined || ids?.has(id) === false) return undefined
    return traces.get(id) ?? traces.set(id, { attempts: [], dropped: [] }).get(id)
  }
  for (const send of history.sends.all)
    for (const [index, record] of send.records.entries())
      traceFor(record)?.attempts.push({ send, index })
  for (const each of history.dropped) traceFor(each.record)?.dropped.push(each)
  const unstored = [...traces].filter(([, { attempts }]) =>
    attempts.every(({ send }) => send.acks !== 0 && !isAcknowledged(send)),
  )
  return unstored.slice(0, STORIES_MAX).flatMap(([id, { attempts, dropped }]) => {
    const [held, sent] = [dropped.at(-1), attempts.at(-1)]
    const [place, record] = [held ?? sent?.send, held?.record ?? sent?.send.records[sent.index]]
    if (place === undefined || record === undefined) return []
    const next = endAfter(evidence, place.instance, place.atMs)
    // A process that lived on had given the record up before it ended.
    const end = next && (held || next.fromMs - place.atMs <= AFTER_COMMIT_MS) ? next : undefined
    return {
      id,
      record: { label: record.label, topic: place.topic, partition: place.partition },
      steps: unstoredSteps(attempts, dropped, end),
      ...{ fetches: 0, metFault: true, endedAfterCommit: false, isUnstored: true },
    }
  })
}

function fedStories(
  evidence: ApplicationEvidence,
  by: string,
  ids?: ReadonlySet<string>,
): InputStory[] {
  const { plan, logs, history, endMs } = evidence
  const disturbances = withHolds(history)
  const fed = [...new Set(feedsOf(plan).map(({ topic }) => topic))].flatMap((topic) =>
    logs.ofTopic(topic),
  )
  const inputs = fed.flatMap((log) => {
    const extras = extrasOf(plan, log)
    const doubled = new Set(
      [...extras].flatMap(([{ digest }, kind]) => (kind === 'duplicate' ? digest : [])),
    )
    return log.records.flatMap((record) => {
      const id = fieldOf(record.text, by)
      if (id === undefined || extras.has(record) || ids?.has(id) === false) return []
      return [
        {
          id,
          topic: log.topic,
          partition: log.partition,
          record,
          isFedTwice: doubled.has(record.digest),
        },
      ]
    })
  })
  return inputs.slice(0, STORIES_MAX).map(({ id, isFedTwice, ...input }) => {
    const { fetches, commit, steps } = traceOf(evidence, input, [])
    const [first] = fetches
    const untilMs = Math.max(commit?.atMs ?? endMs, fetches.at(-1)?.atMs ?? 0) + AFTER_COMMIT_MS
    const acting = first === undefined ? [] : within(disturbances, first.atMs, untilMs)
    const isEnd = ({ event }: (typeof acting)[number]): boolean =>
      (event.type === 'crashed' || event.type === 'terminated') &&
      commit !== undefined &&
      event.atMs >= commit.atMs
    return {
      id,
      record: named(input),
      steps: [
        ...steps,
        ...(isFedTwice ? [{ atMs: first?.atMs ?? 0, text: 'the feed had written it twice' }] : []),
        ...(commit ? [commitStep(input, commit)] : []),
        ...acting.map(({ event }) => ({ atMs: event.atMs, text: eventText(event) })),
      ],
      fetches: fetches.length,
      metFault: acting.length > 0,
      endedAfterCommit: acting.some(isEnd),
    }
  })
}

/** One finding for the missing ids, one for the doubled ones; without any, one for the failure. */
export function explainCommand(
  { line, exit, output, ids }: CommandFailure,
  stories: readonly InputStory[],
  isFed = true,
): ApplicationFinding[] {
  const common = { check: 'command-failed', severity: 'violation', blame: 'application' } as const
  const summary = `the check \`${line}\` ${exit}`
  const findings = (['missing', 'twice'] as const).flatMap((kind): ApplicationFinding[] => {
    const own = new Set(ids[kind])
    if (own.size === 0) return []
    const known = stories.filter(({ id }) => own.has(id))
    const [first] = known.toSorted((a, b) => (a.steps[0]?.atMs ?? 0) - (b.steps[0]?.atMs ?? 0))
    const ending = `the check ${kind === 'missing' ? 'misses it' : 'has it twice'}${first?.fetches === 0 && !first.isUnstored ? ', and it was never fetched' : ''}`
    const remedy = isFed ? remedyOf(kind, known) : unfedRemedyOf(kind, known)
    return [
      {
        ...common,
        summary: `${summary}, and ${kind === 'missing' ? 'misses' : 'has twice'} ${plural(own.size, 'record')} (${firstOf([...own])})`,
        count: own.size,
        ...(first && { record: first.record }),
        story: first ? storyOf(first.steps, ending) : [],
        ...(remedy && { remedy }),
        output: output.filter((each) => printedId(each) === undefined),
      },
    ]
  })
  return findings.length > 0 ? findings : [{ ...common, summary, count: 0, story: [], output }]
}

/** Whether a shutdown of the application might have put the failure right. `stories` are those of its ids. */
export function mayAwaitShutdown(
  { ids }: Pick<CommandFailure, 'ids'>,
  stories: readonly InputStory[],
): boolean {
  const isInHand = ({ fetches, endedAfterCommit }: InputStory): boolean =>
    fetches > 0 && !endedAfterCommit
  return ids.twice.length === 0 && stories.every(isInHand)
}

function unfedRemedyOf(
  kind: 'missing' | 'twice',
  stories: readonly InputStory[],
): string | undefined {
  if (kind === 'twice') return undefined
  return stories.length > 0
    ? ANSWER_AFTER_ACK
    : 'no failed send has these ids; say with by which field of the records they are, or use an http workload, which knows when each was accepted'
}

/** A cause is named only if every record shows it. */
function remedyOf(kind: 'missing' | 'twice', stories: readonly InputStory[]): string | undefined {
  if (stories.length === 0)
    return 'no fed record is known by these ids; say with by which field of the records they are'
  const calm = stories.filter(({ fetches, metFault }) => fetches > 0 && !metFault)
  if (kind === 'missing' && calm.length > 0)
    return `${calm.length} of them met no fault: the application may reject or filter them, and may print why`
  if (kind === 'missing' && stories.every(({ endedAfterCommit }) => endedAfterCommit))
    return 'the process ended just after it had committed each of them; commit only after the store has the record'
  if (kind === 'twice' && stories.every(({ fetches }) => fetches > 1))
    return 'each of them was delivered again, as Kafka may; make the write idempotent, such as with a unique id'
  return undefined
}
