// What a program has not brought to a good end, from the committed records of its topics. For `chaos run`. Pure.

import {
  kindNames,
  type ProgramRecord,
  processorNames,
  type UnfinishedWork,
  type WorkReader,
} from '@actorlog/client/library-topics'
import {
  decodeParked,
  decodeTimer,
  entityIn,
  HELD,
  type Hold,
  isRepeating,
  PARKED,
  SPILLED,
  STATE,
  TIMER,
} from '@actorlog/entities/extension'
import { latin1, textIn, utf8Of } from '@actorlog/io-node/byte-strings'
import { BLOCKED, blockedRecordIn, singleTimerArgs, TIMERS } from '@actorlog/processors/tools'
import { isRefusal, unpackThrown } from '@actorlog/runtime/actors'
import { PROGRESS, type Progress, progressIn } from '@actorlog/stateful-engine/engine'
import { REASON } from '@actorlog/stateful-engine/handlers'
import { decodeValue } from '@actorlog/stateful-engine/state'
import {
  causesOf,
  isFinal,
  type Outcome,
  RunKeys,
  type RunState,
  workflowOfKind,
} from '@actorlog/workflows/tools'

type Work = Omit<UnfinishedWork, 'owner'>

/** The last value of a key in a changelog. Both are byte strings. */
interface Entry {
  readonly key: string
  readonly value: string
  readonly isDeleted: boolean
  /** The record that has created the key, and the one that has this value. */
  readonly first: ProgramRecord
  readonly last: ProgramRecord
}

/** By key. */
type Store = ReadonlyMap<string, Entry>

export const unfinishedWork: WorkReader = ({ type, name }, recordsOf) => {
  const isKind = type === 'kind'
  const names = isKind ? kindNames(name) : processorNames(name)
  const workflow = isKind ? workflowOfKind(name) : undefined
  const what = isKind ? 'message' : 'record'
  const stores = storesOf(recordsOf(names.changelog))
  const queued = recordsOf('inbox' in names ? names.inbox : names.repartition)
  const stored = [...stores.values()].flatMap((store) =>
    [...store.values()].flatMap((entry) => {
      if (workflow !== undefined && entry.key.startsWith(STATE)) return runIn(entry, store)
      if (entry.isDeleted) return []
      // The timers of a workflow only wake or delete its runs.
      if (workflow !== undefined && entry.key.startsWith(TIMER)) return []
      return isKind ? messageIn(entry) : stepIn(entry)
    }),
  )
  const work = [
    ...untaken(queued, stores).map((it): Work => ({ state: 'waiting', what, ...partsOf(it) })),
    ...stored,
    ...[...recordsOf(names.deadLetters)].map((it) => deadLetterIn(it, what)),
  ]
  const owner = `the ${workflow ? 'workflow' : isKind ? 'entity' : 'processor'} '${workflow ?? name}'`
  return work.map((each) => ({ ...each, owner }))
}

/** By partition. A deleted entry stays, since a failed run counts also after its `keep`. */
function storesOf(changelog: Iterable<ProgramRecord>): ReadonlyMap<number, Store> {
  const stores = new Map<number, Map<string, Entry>>()
  for (const last of changelog) {
    const store = stores.get(last.partition) ?? new Map<string, Entry>()
    stores.set(last.partition, store)
    const key = utf8Of(last.key ?? '')
    const earlier = store.get(key)
    if (last.value !== null) {
      const value = last.bytes ? latin1(last.bytes) : utf8Of(last.value)
      const first = earlier?.isDeleted === false ? earlier.first : last
      store.set(key, { key, value, isDeleted: false, first, last })
    } else if (earlier !== undefined) store.set(key, { ...earlier, isDeleted: true })
  }
  return stores
}

/** The records of an inbox or a repartition topic that lie at or behind the stored position. */
function untaken(
  records: Iterable<ProgramRecord>,
  stores: ReadonlyMap<number, Store>,
): ProgramRecord[] {
  const progresses = new Map<number, Progress>()
  for (const [partition, store] of stores)
    progresses.set(partition, progressIn(store.get(PROGRESS)?.value ?? '{}'))
  return [...records].filter(({ topic, partition, offset }) => {
    const progress = progresses.get(partition)
    const position = progress?.input?.name === topic ? progress : progress?.others?.[topic]
    return offset >= Number(position?.offset ?? 0)
  })
}

function partsOf(record: ProgramRecord): Pick<Work, 'id' | 'content' | 'since'> {
  return { id: record.key ?? '', content: record.value ?? '', since: record }
}

function deadLetterIn(record: ProgramRecord, what: Work['what']): Work {
  const header = (name: string): string | undefined =>
    record.headers.findLast(({ key }) => key === name)?.value ?? undefined
  const error = header('dead-letter.error')
  // A record without an error was sent there by a handler itself.
  const state = error !== undefined && header(REASON) === undefined ? 'failed' : 'refused'
  return { state, what, ...partsOf(record), error }
}

function messageIn({ key, value, first: since }: Entry): Work[] {
  const what = 'message'
  if (key.startsWith(HELD)) {
    const { id, error } = decodeValue<Hold>(value)
    return [{ state: 'blocked', what, id, content: '', error, since }]
  }
  if (key.startsWith(PARKED) || key.startsWith(SPILLED)) {
    const [{ id, attempts, error }, envelope] = decodeParked(value)
    const state = attempts > 0 ? 'blocked' : 'waiting'
    return [{ state, what, id, content: textIn(envelope), error, since }]
  }
  const timer = key.startsWith(TIMER) ? decodeTimer(value) : undefined
  // A timer that repeats is never done.
  if (timer === undefined || isRepeating(timer)) return []
  const id = entityIn(key, value) ?? ''
  return [{ state: 'waiting', what: 'timer', id, content: textIn(value), since }]
}

function stepIn({ key, value, first: since }: Entry): Work[] {
  if (key.startsWith(TIMERS)) {
    const id = textIn(key.slice(TIMERS.length + 1))
    const timers = singleTimerArgs(value).map(textIn)
    return timers.map((args) => ({ state: 'waiting', what: 'timer', id, content: args, since }))
  }
  const record = key.startsWith(BLOCKED) ? blockedRecordIn(key, value) : undefined
  return record ? [{ state: 'blocked', what: 'record', ...record, since }] : []
}

function runIn({ key, value, isDeleted, first, last }: Entry, store: Store): Work[] {
  const id = textIn(key.slice(STATE.length))
  const keys = new RunKeys(id)
  const { status, error, open } = decodeValue<RunState>(value)
  const run = { what: 'run', id, content: textIn(store.get(keys.input)?.value ?? '') } as const
  if (status === 'failed') {
    const result = store.get(keys.result)
    const outcome = decodeValue<Outcome | undefined>(result?.value ?? '') ?? {}
    const failure = 'error' in outcome ? unpackThrown(outcome.error) : undefined
    const isRefused = isFinal(failure) && causesOf(failure).some(isRefusal)
    const since = result?.last ?? last
    return [{ ...run, state: isRefused ? 'refused' : 'failed', error: error ?? undefined, since }]
  }
  if (isDeleted || status === 'completed' || status === 'cancelled') return []
  const failing = open.find((step) => step.error !== undefined)
  return [{ ...run, state: failing ? 'blocked' : 'waiting', error: failing?.error, since: first }]
}
