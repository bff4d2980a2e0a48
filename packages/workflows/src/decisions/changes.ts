// The effects of one message to a run, as data. Reads see the store with these changes. Pure.

import type { Kind } from '@actorlog/stateful-engine/messages'
import { labelOf } from '@actorlog/stateful-engine/messages'
import type { Store } from '@actorlog/stateful-engine/program'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type { StepWork } from '../function/calls.ts'
import type { Mistake } from '../function/unread.ts'
import type { WorkflowSettings } from '../settings.ts'
import { kindOf, type RunMessages } from '../store/kind.ts'
import {
  type Entry,
  type Outcome,
  type RunAddress,
  RunKeys,
  type RunState,
} from '../store/records.ts'

/** A run when a message arrives. */
export interface RunInput {
  readonly settings: WorkflowSettings
  readonly id: string
  /** It is changed in place. */
  readonly state: RunState
  readonly store: Pick<Store, 'get' | 'range'>
  readonly now: number
  readonly partition: number
  /** If the message is an ask. */
  readonly reply: string | undefined
  /** Whether a person has accepted the difference with this id, for this message's replay only. */
  readonly accepts?: ((id: string) => boolean) | undefined
  /** Whether an attempt at any of the run's steps is running. */
  isAttempting(): boolean
  nextSequence(): number
}

/** A message to another run. */
export interface Tell {
  readonly kind: Kind
  readonly id: string
  readonly message: keyof RunMessages
  readonly args: unknown[]
}

/** The timers that delete a run, and that begin its function again. Those of entries have their numbers. */
export const EXPIRY = 0
export const CONTINUATION = -1
const WARNINGS_KEPT = 10

/** What `runs.ts` performs, with the handler's commit. */
export class Changes {
  /** Null deletes a key, cancels a timer, or aborts the attempt at a step. */
  readonly writes: Map<string, string | null> = new Map()
  readonly timers: Map<number, number | null> = new Map()
  readonly attempts: Map<number, { entry: Entry; work: StepWork } | null> = new Map()
  readonly tells: Tell[] = []
  readonly replies: [reply: string, outcome: Outcome][] = []
  readonly mistakes: Mistake[] = []
  /** About signals that the run will not receive, as it has ended: their number, and a sentence. */
  unreceived: [count: number, text: string] | undefined
  /** The numbers of the entries that were written. */
  readonly entries: Set<number> = new Set()
  readonly run: RunInput
  readonly keys: RunKeys
  readonly label: string
  /** Set if the run has ended. */
  result: Outcome | undefined
  /** The function is of no more use, and its attempts are aborted. */
  isFunctionOver = false
  isDeleted = false
  hasStarted = false
  /** Whether a step is to be attempted now, be it one of `attempts` or not. */
  hasSteps = false
  /** The function depends on nothing but the stored start, so its steps need not wait for a commit. */
  isAtStart = false

  constructor(run: RunInput) {
    this.run = run
    this.keys = new RunKeys(run.id)
    this.label = labelOf(run.settings.name, run.id)
  }

  read<Value>(key: string): Value {
    const written = this.writes.get(key)
    return decodeValue(
      written === undefined ? (this.run.store.get(key)?.value ?? '') : (written ?? ''),
    )
  }

  keysOf(prefix: string): string[] {
    const keys = new Set(this.run.store.range(prefix, Number.POSITIVE_INFINITY).map(([key]) => key))
    for (const [key, value] of this.writes)
      if (key.startsWith(prefix)) keys[value === null ? 'delete' : 'add'](key)
    return [...keys]
  }

  /** In the order of their numbers. */
  readEntries(): Entry[] {
    const length = this.run.state.entries
    return Array.from({ length }, (_, at) => this.read(this.keys.entry(at + 1)))
  }

  /** Returns the number of bytes. */
  write(key: string, value: object): number {
    const encoded = encodeValue(value)
    this.writes.set(key, encoded)
    return encoded.length
  }

  save(entry: Entry): void {
    this.entries.add(entry.number)
    this.write(this.keys.entry(entry.number), entry)
  }

  /** Adds fields to the entry as it is stored. The function may have changed the outcome of the given one. */
  amend({ number }: Entry, fields: Partial<Entry>): void {
    const key = this.keys.entry(number)
    this.write(key, { ...this.read<Entry>(key), ...fields })
  }

  setDue(entry: Entry, dueAt: number | undefined): void {
    if (dueAt === undefined && entry.dueAt === undefined) return
    if (dueAt === undefined) delete entry.dueAt
    else entry.dueAt = dueAt
    this.timers.set(entry.number, dueAt ?? null)
    this.save(entry)
  }

  tell<Message extends keyof RunMessages>(
    { workflow, id, partitions }: RunAddress,
    message: Message,
    args: RunMessages[Message],
  ): void {
    this.tells.push({ kind: kindOf(workflow, partitions), id, message, args })
  }

  /** The run's status has each text once. */
  warn(text: string, level: Mistake['level'] = 'event'): void {
    const { state } = this.run
    state.warnings = [...(state.warnings ?? []).filter((it) => it !== text), text].slice(
      -WARNINGS_KEPT,
    )
    if (level !== 'status') this.mistakes.push({ text: `${this.label}: ${text}`, level })
  }
}
