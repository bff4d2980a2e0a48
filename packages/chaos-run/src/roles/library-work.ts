// What the entities, workflows and processors of an application still hold of its inputs, or have given up.

import type { ProgramRecord, UnfinishedWork } from '@actorlog/client/library-topics'
import { type ApplicationEvidence, onceForEach } from '../facts/evidence.ts'
import type { FinalLogs } from '../tap/final-logs.ts'
import type { DecidedOutput } from './roles.ts'
import { type Entry, finderOf, type Input } from './traffic.ts'

/** Work of the library, with the inputs that it names. */
export interface LibraryWork extends UnfinishedWork {
  /** When it came into its state. */
  readonly atMs: number
  readonly entries: readonly Entry[]
}

export const libraryWorkOf: (evidence: ApplicationEvidence) => readonly LibraryWork[] = onceForEach(
  (evidence) => {
    const { library } = evidence.history
    if (unreadLibraryTopic(evidence) !== undefined) return []
    return library.programs
      .flatMap((each) => library.readWork?.(each, (it) => recordsOf(evidence.logs, it)) ?? [])
      .map((work) => {
        const text = { key: work.id, value: work.content, headers: [] }
        const atMs = library.writtenMs(work.since)
        // The library keeps all that it needs to do the work again.
        const entries = finderOf(evidence)(text).map(
          ({ inputs }): Entry => ({ text, atMs, inputs, holds: 'whole' }),
        )
        return { ...work, atMs, entries }
      })
  },
)

/** A topic of the library that is known only in part. Work that seems open there may be done. */
export function unreadLibraryTopic({ history, logs }: ApplicationEvidence): string | undefined {
  return history.library.workTopics.find((topic) =>
    logs
      .ofTopic(topic)
      .some(
        ({ unknownFrom, records }) =>
          Number.isFinite(unknownFrom) || (records[0] && !records.at(-1)?.text),
      ),
  )
}

/** Whether the library is going to go on with the work by itself. */
export function isHeld({ state }: UnfinishedWork): boolean {
  return state === 'waiting' || state === 'blocked'
}

/** The inputs whose work waits in the library. */
export function heldInputs(evidence: ApplicationEvidence): Input[] {
  const entries = libraryWorkOf(evidence).flatMap((work) => (isHeld(work) ? work.entries : []))
  return [...new Set(entries.map(({ inputs }) => inputs))].flat()
}

/** The topics with dead letters or failed runs. A command can try each again, so its input is set aside. */
export function libraryLetters(evidence: ApplicationEvidence): DecidedOutput[] {
  const ended = libraryWorkOf(evidence).filter((work) => !isHeld(work))
  const firsts = new Map(ended.map((work) => [work.since.topic, work]))
  return [...firsts].map(([name, { what, owner }]) => ({
    ...{ kind: 'topic', name, role: 'dead-letters', isDeclared: false },
    evidence: `it has the ${what === 'run' ? 'failed runs' : 'dead letters'} of ${owner}`,
    letters: ended.flatMap(({ since, entries }) => (since.topic === name ? entries : [])),
    unsure: [],
    isAlternative: false,
  }))
}

function* recordsOf(logs: FinalLogs, topic: string): Iterable<ProgramRecord> {
  for (const { partition, records } of logs.ofTopic(topic))
    for (const { offset, text } of records) if (text) yield { topic, partition, offset, ...text }
}
