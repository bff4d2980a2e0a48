// Joins the records of two inputs that have the same key, and event times at most `within` apart.
//
// The records of one key and time share a slot, or several if they are many. Its window is that time alone while a
// partner can come in order. Then `unmatched` is called, and the window is extended by `within`: so a record that is
// not late finds all its partners. A record whose partner has gone to `unmatched` is late, or that partner would have
// two results. It still joins its other partners.

import { type FetchedRecord, textDecoderOf } from '@actorlog/client'
import { isThenable } from '@actorlog/runtime/actors'
import { type DecodedRecord, inputNamed, prepareDecode } from '../records/decoding.ts'
import { placeOfRecord } from '../records/steps.ts'
import {
  limitOf,
  type SessionWindowing,
  type Slot,
  slotOf,
  type TimeWindow,
} from '../records/windows.ts'
import { type PlainRecord, plainRecord, rawRecord } from '../store/blocked-records.ts'
import type { KeyedState } from '../store/keyed-state.ts'
import type { Handled, KeyedSteps } from './keyed-steps.ts'
import type { StepContext } from './step-context.ts'

interface Kept {
  readonly records: { readonly record: PlainRecord; isMatched: boolean }[]
}

interface Partner {
  readonly record: PlainRecord
  readonly time: number
  readonly slot: Slot
  /** The state of that slot, and the partner's part of it. */
  readonly kept: Kept
  readonly entry: Kept['records'][number]
}

const NO_PARTNERS: readonly Partner[] = []
/** A slot is read and stored whole, and must fit into a record of the changelog. */
const SLOT_RECORDS_MAX = 32
const SLOT_BYTES_MAX = 64 * 1024
/** A slot that is stored with so many records takes no more, or each commit would write them again. */
const STORED_RECORDS_MAX = 2

export function joinRecord(
  keyed: KeyedSteps,
  context: StepContext,
  handled: Handled,
  windowing: SessionWindowing,
): unknown {
  const { step, record, time } = handled
  const { key, raw, closedUpTo } = step
  const { unmatched } = keyed.settings.steps
  // Records without a key have nothing in common.
  if (key === null) return unmatched?.call(context, record)
  const partners = partnersOf(keyed.state, { key, time, topic: raw.topic }, windowing)
  const isMissed = (partner: Partner): boolean =>
    !partner.entry.isMatched && limitOf(windowing, windowOf(partner)) <= closedUpTo
  const join = (open: readonly Partner[]): unknown =>
    joinWith(keyed, context, handled, windowing, key, open)
  if (unmatched === undefined || !partners.some(isMissed)) return join(partners)
  const late = keyed.late(context, handled, partners.filter(isMissed).map(windowOf))
  const open = partners.filter((partner) => !isMissed(partner))
  return open.length === 0 ? late : context.next(late, () => join(open))
}

function windowOf({ time }: Partner): TimeWindow {
  return { start: time, end: time }
}

function joinWith(
  keyed: KeyedSteps,
  context: StepContext,
  { step, record, time }: Handled,
  windowing: SessionWindowing,
  key: string,
  partners: readonly Partner[],
): unknown {
  const { raw, skippedPairs } = step
  const { state, settings } = keyed
  const { steps, inputs } = settings
  const marksPartners = steps.unmatched !== undefined
  const unmarked = marksPartners ? partners.filter(({ entry }) => !entry.isMatched) : NO_PARTNERS
  for (const { slot, kept, entry } of unmarked) {
    entry.isMatched = true
    state.put(slot, kept)
  }
  const isText = textDecoderOf((inputNamed(inputs, raw.topic) ?? inputs[0]).value) !== undefined
  const own = { record: plainRecord(raw, isText), isMatched: partners.length > 0 }
  const end = marksPartners ? time : time + windowing.gapMs
  keep(state, windowing, key, { start: time, end }, own)
  if (partners.length === 0) return undefined
  const skipped = skippedPairs && new Set(skippedPairs)
  return inTurn(context, partners, (partner) => {
    context.pair = partner.record
    if (skipped?.has(placeOfRecord(partner.record))) return undefined
    return withDecoded(keyed, context, partner.record, key, (other) => {
      const given = partner === partners[0] ? record : keyed.decode(step)
      context.time = Math.max(time, partner.time)
      context.timestamp = Math.max(raw.timestampMs, other.timestamp.getTime())
      const isLeft = raw.topic === inputs[0].name
      return steps.join?.call(context, isLeft ? given : other, isLeft ? other : given)
    })
  })
}

/** In the order of their times, and then of their arrival. */
function partnersOf(
  state: KeyedState,
  { key, time, topic }: { readonly key: string; readonly time: number; readonly topic: string },
  { gapMs }: SessionWindowing,
): Partner[] {
  const partners: Partner[] = []
  const slots = state.windows?.byKey
  for (const slot of slots?.upTo(key, time + gapMs, (it) => time - it.start <= gapMs, topic) ??
    []) {
    const kept = state.find<Kept>(slot) ?? { records: [] }
    const before = partners.length
    for (const entry of kept.records)
      if (entry.record.topic !== topic)
        partners.push({ record: entry.record, time: slot.window.start, slot, kept, entry })
    if (partners.length === before) slots?.skip(slot, topic)
  }
  return partners
}

/** Adds a record to the last slot of its key and time, or begins the next. */
function keep(
  state: KeyedState,
  windowing: SessionWindowing,
  key: string,
  window: TimeWindow,
  own: Kept['records'][number],
): void {
  const last = state.windows?.byKey.partOf(key, window, 'last')
  const kept = last && state.find<Kept>(last)
  if (
    last === undefined ||
    kept === undefined ||
    !hasRoom(kept, own.record, state.isChanged(last))
  ) {
    const part = last === undefined ? 0 : last.part + 1
    state.put(slotOf(windowing, key, window, part), { records: [own] })
    return
  }
  kept.records.push(own)
  state.put(last, kept)
}

function hasRoom({ records }: Kept, added: PlainRecord, isChanged: boolean): boolean {
  if (records.length >= (isChanged ? SLOT_RECORDS_MAX : STORED_RECORDS_MAX)) return false
  let sizeBytes = sizeOf(added)
  for (const { record } of records) sizeBytes += sizeOf(record)
  return sizeBytes <= SLOT_BYTES_MAX
}

function sizeOf({ key, value, headers }: PlainRecord): number {
  let sizeBytes = (key?.length ?? 0) + (value?.length ?? 0)
  for (const [name, bytes] of headers) sizeBytes += name.length + (bytes?.length ?? 0)
  return sizeBytes
}

/**
 * No partner in order can come for the records of this slot any more. Passes the first that has none to
 * `unmatched`.
 */
export function closeJoined(
  keyed: KeyedSteps,
  context: StepContext,
  slot: Slot,
  windowing: SessionWindowing,
): unknown {
  const record = extendFirst(keyed.state, slot, windowing)
  if (record === undefined || slot.key === null) return undefined
  return withDecoded(keyed, context, record, slot.key, (each) => {
    context.key = each.key
    context.timestamp = each.timestamp.getTime()
    return keyed.settings.steps.unmatched?.call(context, each)
  })
}

/** The record that `closeJoined` would pass. */
export function firstUnmatched(state: KeyedState, slot: Slot): FetchedRecord | undefined {
  if (slot.window === undefined || slot.window.end > slot.window.start) return undefined
  try {
    const first = state.find<Kept>(slot)?.records.find(({ isMatched }) => !isMatched)
    return first && rawRecord(first.record)
  } catch {
    // The step fails with that.
    return undefined
  }
}

/** Extends the window of a slot's records up to the first without a partner, and returns that. The rest close again. */
export function extendFirst(
  state: KeyedState,
  slot: Slot,
  windowing: SessionWindowing,
): PlainRecord | undefined {
  const { key, window, part } = slot
  if (window === undefined || window.end > window.start) return void state.delete(slot)
  const { records = [] } = state.take<Kept>(slot) ?? {}
  const at = records.findIndex(({ isMatched }) => !isMatched)
  const first = records[at]?.record
  const end = window.start + windowing.gapMs
  const extended = slotOf(windowing, key, { ...window, end }, part)
  const kept = state.find<Kept>(extended) ?? { records: [] }
  for (const each of records.splice(0, at < 0 ? records.length : at + 1)) kept.records.push(each)
  state.put(extended, kept)
  if (records.length > 0) state.put(slot, { records })
  return first
}

function withDecoded(
  keyed: KeyedSteps,
  context: StepContext,
  plain: PlainRecord,
  key: string,
  next: (record: DecodedRecord) => unknown,
): unknown {
  const { settings, host } = keyed
  const topic = inputNamed(settings.inputs, plain.topic) ?? settings.inputs[0]
  const raw = rawRecord(plain)
  return context.next(prepareDecode(topic, raw, host.task.signal), () =>
    next(keyed.decode({ kind: 'record', key, raw })),
  )
}

function inTurn<Item>(
  context: StepContext,
  items: readonly Item[],
  each: (item: Item) => unknown,
  from = 0,
): unknown {
  for (let at = from; at < items.length; at++) {
    const item = items[at]
    const result = item && each(item)
    if (isThenable(result)) return context.next(result, () => inTurn(context, items, each, at + 1))
  }
  // What fails from here on is not the fault of a pair.
  context.pair = undefined
  return undefined
}
