// The results of a chain by the manual, from its input alone. The model knows no partitions, processes or clocks, and
// goes through the stages once. With its input in order no record is late, so each window has all records of its time.
import type { Chain, ChainRecord, Stage, Value, Work } from './chain.ts'
import { LAST, StageFunctions } from './stage-functions.ts'

type Result = Omit<ChainRecord, 'topic'>
type WorkOf<Kind> = Extract<Work, { kind: Kind }>

interface Window {
  readonly key: string
  readonly start: number
  end: number
  readonly members: ChainRecord[]
}

/** Every record that the stages write. */
export function resultsOf(
  chain: Pick<Chain, 'keys' | 'stages'>,
  input: readonly ChainRecord[],
): readonly ChainRecord[] {
  const written = [...input]
  for (const [index, stage] of chain.stages.entries()) {
    const functions = new StageFunctions(chain, index)
    const records = written
      .filter(({ topic }) => stage.inputs.includes(topic))
      .sort((a, b) => a.time - b.time)
      .map((it) =>
        stage.keyBy === 'new' ? { ...it, key: functions.newKey(it.key, it.value) } : it,
      )
    const table = written.filter(({ topic }) => topic === stage.table?.topic)
    const seen = ({ key, value, time }: ChainRecord): Value =>
      stage.table === undefined || value.id === LAST
        ? value
        : functions.enriched(value, valueAt(table, key, time))
    for (const result of new StageModel(stage, functions, seen).results(records))
      written.push({ ...result, topic: stage.output })
  }
  return written.slice(input.length)
}

/** A value holds from its own time up to the key's next later value. */
function valueAt(table: readonly ChainRecord[], key: string, time: number): Value | undefined {
  const earlier = table.filter((it) => it.key === key && it.time <= time)
  return earlier.sort((a, b) => a.time - b.time).at(-1)?.value
}

class StageModel {
  readonly #stage: Stage
  readonly #functions: StageFunctions
  /** A record's value after its lookup. */
  readonly #seen: (record: ChainRecord) => Value

  constructor(stage: Stage, functions: StageFunctions, seen: (record: ChainRecord) => Value) {
    this.#stage = stage
    this.#functions = functions
    this.#seen = seen
  }

  /** `records` are in the order of their times. */
  results(records: readonly ChainRecord[]): readonly Result[] {
    const { work } = this.#stage
    if (work.kind === 'map') return this.#mapped(records)
    if (work.kind === 'join') return this.#joined(work, records)
    const windows = work.kind === 'fixed' ? fixedWindows(work, records) : sessions(work, records)
    return windows.flatMap((window) => this.#ofWindow(work, window))
  }

  #mapped(records: readonly ChainRecord[]): Result[] {
    const functions = this.#functions
    return records
      .filter(({ value }) => functions.keeps(value))
      .map((it) => ({
        key: this.#stage.sendsNewKeys ? functions.newKey(it.key, it.value) : it.key,
        value: functions.result('map', [this.#seen(it)]),
        time: it.time,
      }))
  }

  #ofWindow(work: WorkOf<'fixed' | 'session'>, { key, start, end, members }: Window): Result[] {
    const isFixed = work.kind === 'fixed'
    const passed = (member: ChainRecord): Result => ({
      key,
      value: this.#functions.result(isFixed ? `in ${start}` : 'in a session', [this.#seen(member)]),
      time: member.time,
    })
    if (members[0]?.value.id === LAST) return members.slice(0, 1).map(passed)
    if (work.sends === 'process') return members.map(passed)
    const value = this.#functions.result(`window ${start}..${end}`, members.map(this.#seen))
    return [{ key, value, time: isFixed ? end - 1 : end }]
  }

  #joined({ within, keeps }: WorkOf<'join'>, records: readonly ChainRecord[]): Result[] {
    return records.flatMap(({ topic, key, value, time }) => {
      const isLeft = topic === this.#stage.inputs[0]
      const partners = records.filter(
        (it) => it.topic !== topic && it.key === key && Math.abs(it.time - time) <= within,
      )
      if (partners.length === 0 && (keeps === 'outer' || (keeps === 'left' && isLeft)))
        return [{ key, value: this.#functions.result('unmatched', [value]), time }]
      return (isLeft ? partners : []).map((partner) => ({
        key,
        value: this.#functions.result(`pair ${value.id}`, [value, partner.value]),
        time: Math.max(time, partner.time),
      }))
    })
  }
}

function fixedWindows(
  { size, advance }: WorkOf<'fixed'>,
  records: readonly ChainRecord[],
): Window[] {
  const windows = new Map<string, Window>()
  for (const record of records) {
    const { key, time } = record
    for (let start = Math.floor(time / advance) * advance; start + size > time; start -= advance) {
      const window = windows.get(`${key} ${start}`) ?? {
        key,
        start,
        end: start + size,
        members: [],
      }
      window.members.push(record)
      windows.set(`${key} ${start}`, window)
    }
  }
  return [...windows.values()]
}

function sessions({ gap }: WorkOf<'session'>, records: readonly ChainRecord[]): Window[] {
  const all: Window[] = []
  for (const record of records) {
    const { key, time } = record
    const newest = all.findLast((it) => it.key === key)
    if (newest === undefined || time - newest.end > gap) {
      all.push({ key, start: time, end: time, members: [record] })
    } else {
      newest.end = time
      newest.members.push(record)
    }
  }
  return all
}
