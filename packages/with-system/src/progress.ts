// What entities and processors have yet to do, by what they have committed.
import { ActorlogError, type Client } from '@actorlog/client'
import { type CommittedLog, isVisible } from '@actorlog/simulator/parts'
import { isEndedEntry, PROGRESS } from '@actorlog/stateful-system'
import type { Runnable } from './system-test.ts'

/** The work that is left. */
export interface Progress {
  /** What is due now, in words. */
  readonly waiting: readonly string[]
  /** In ms since 1970; infinite without a timer. */
  readonly nextTimerAt: number
  /** Likewise, when a message or record that has failed is attempted again. */
  readonly nextRetryAt: number
}

/** What is used of a changelog's progress record. */
interface StoredProgress {
  readonly offset?: string
  readonly waiting?: number
  /** None of those that are waiting can go on before `nextRetryAt`. */
  readonly isPaused?: boolean
  readonly nextTimerAt?: number | null
  readonly nextRetryAt?: number | null
}

/** The partitions of a topic that `showsProgress` has chosen. */
export type Logs = (topic: string) => readonly CommittedLog[]

/** Whether the progress of one of these is read from the topic. */
export function showsProgress(run: readonly Runnable[], topic: string): boolean {
  return run.some(
    (it) => it.program.changelog === topic || ('entity' in it && it.program.inputs.includes(topic)),
  )
}

/** From the logs, since reading each partition as a client would take most of a test's real time. */
export function progressOf(run: readonly Runnable[], logs: Logs, now: number): Progress {
  const waiting: string[] = []
  let nextTimerAt = Number.POSITIVE_INFINITY
  let nextRetryAt = Number.POSITIVE_INFINITY
  for (const definition of run) {
    const { name, program } = definition
    let messages = 0
    for (const { partition, records } of logs(program.changelog)) {
      const last = records.findLast((record) => record.key === PROGRESS && isVisible(record))
      const stored: StoredProgress = JSON.parse(last?.value ?? '{}')
      nextTimerAt = Math.min(nextTimerAt, stored.nextTimerAt ?? nextTimerAt)
      nextRetryAt = Math.min(nextRetryAt, stored.nextRetryAt ?? nextRetryAt)
      if (!('entity' in definition)) continue
      const inboxes = program.inputs.flatMap(logs)
      const inbox = inboxes.find((log) => log.partition === partition)?.records ?? []
      const taken = inbox.findLastIndex(({ offset }) => offset < Number(stored.offset ?? 0)) + 1
      messages += inbox.slice(taken).filter(({ status }) => status !== 'aborted').length
      if (stored.isPaused !== true) messages += stored.waiting ?? 0
      if (last === undefined) waiting.push(`partition ${partition} of ${name} is starting`)
    }
    if (messages > 0) waiting.push(`${name} has a backlog of ${messages}`)
  }
  if (nextTimerAt <= now) waiting.push('a timer is due')
  if (nextRetryAt <= now) waiting.push('a retry is due')
  return { waiting, nextTimerAt, nextRetryAt }
}

/** Asks the cluster. One that cannot answer yet is something to wait for. */
export async function backlogOfProcessors(
  client: Client,
  run: readonly Runnable[],
): Promise<string[]> {
  const names = run.flatMap((each) => ('processor' in each ? each.name : []))
  if (names.length === 0) return []
  try {
    const groups = await client.admin.describeGroups(names, { allPartitions: true })
    return groups.flatMap(({ group, state, offsets, lag }) => {
      if (state !== 'Stable') return `the group of ${group} is ${state}`
      return offsets.every((it) => it.lag === 0n) ? [] : `${group} has a backlog of ${lag}`
    })
  } catch (error) {
    if (!(error instanceof ActorlogError)) throw error
    return [error.message]
  }
}

/** Watches the changelogs of workflows for the outcomes of their steps and waits. */
export class CommittedOutcomes {
  readonly #run: () => readonly Runnable[]
  readonly #logs: Logs
  /** The number of records that were looked at. */
  readonly #seen = new Map<CommittedLog, number>()

  constructor(run: () => readonly Runnable[], logs: Logs) {
    this.#run = run
    this.#logs = logs
  }

  /** Since the last call. */
  hasNew(): boolean {
    let hasNew = false
    const topics = this.#run().flatMap((it) => ('workflow' in it ? it.program.changelog : []))
    for (const log of topics.flatMap(this.#logs)) {
      const unseen = log.records.slice(this.#seen.get(log) ?? 0)
      const open = unseen.findIndex(({ status }) => status === 'open')
      const settled = open === -1 ? unseen : unseen.slice(0, open)
      this.#seen.set(log, (this.#seen.get(log) ?? 0) + settled.length)
      hasNew ||= settled.some((it) => isVisible(it) && isEndedEntry(it.key, it.value))
    }
    return hasNew
  }
}
