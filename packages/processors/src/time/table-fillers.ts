// Makes the lookups in a table wait for the processors that fill it. Their groups tell how far they have come.
import { sleep } from '@actorlog/stateful-engine/cluster'
import type { Task } from '@actorlog/stateful-engine/program'
import { namesItsWriters } from '../declared/stages.ts'
import { awaitedBy, survey } from '../declared/survey.ts'
import { catchUp, catchUpEntities, entitiesBefore } from '../groups/catch-up.ts'
import { POLL_MS, readGroup, type UpstreamGroup } from '../groups/upstream-group.ts'
import { sendsResults } from '../records/declaration.ts'
import { ANY_PROCESSOR, type Frontier } from '../records/origin.ts'
import type { KnownProcessor, ProcessorSettings } from '../settings.ts'
import type { TableEnds } from '../tables/table-log.ts'
import type { TableReader } from '../tables/table-reader.ts'
import { ClosingWindows, firstOpenIn } from './closing-windows.ts'
import { FillerLook, type LookMemory, type Stage } from './filler-look.ts'
import { FillerWait } from './filler-wait.ts'

/** One read of a task's tables. Several can be under way while a filler is behind. */
export interface TableRead {
  /** That of the lookups. */
  readonly time: number
  /** Whether the inputs have got records since the read before. */
  readonly hasRecords: boolean
  /** How long those records may have waited for this read to begin. */
  readonly waitedMs: number
  /** Resolves when the read before is done. Only a read with records begins before that. */
  readonly previous: Promise<void> | undefined
  /** Is told that a filler is behind. */
  onWait(): void
}

/** What is asked before a read, while the ends of the inputs are listed. */
export interface Prepared {
  /** The fillers that can be waited for. */
  readonly awaited: readonly KnownProcessor[]
  readonly look: FillerLook
}

/** A read as it goes from filler to filler. */
interface Round extends TableRead {
  readonly wait: FillerWait
  /** Undefined once a processor had to be waited for, since it has written to its outputs after that look. */
  look: FillerLook | undefined
  pendingFrom: number
}

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY
/** Of the processors that one filler waits for, however indirectly. */
const DEPENDENCIES_MAX = 1000
/** Offsets that have reached the ends of the inputs are not read again for so long. A new input shows that late. */
const OFFSETS_AGE_MS_MAX = 5000

/** One for each table of a task. */
export class TableFillers {
  readonly table: TableReader
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #entities: readonly string[]
  /** From this time on, the table lacks what a filler has yet to send for records that it has taken. */
  #pendingFrom = LATER
  #memory: LookMemory = { places: undefined, reached: new Map() }
  /** For each filler that `filledBy` gives only by its name: the stages up to it, once all their groups have told. */
  readonly #surveyed = new Map<string, readonly KnownProcessor[] | undefined>()
  /** The named fillers whose commits have shown what their stages are like. */
  readonly #committed = new Set<string>()
  /** Whether a stage of a named filler has declared that it sends the results of windows. */
  #hasWindowStage = false

  constructor(settings: ProcessorSettings, task: Task, table: TableReader) {
    this.table = table
    this.#settings = settings
    this.#task = task
    this.#entities = table.settings.writers?.entities ?? []
    for (const { name, inputs } of table.settings.fillers)
      if (inputs.length === 0) this.#surveyed.set(name, undefined)
    // With names, two processors can fill each other's tables. Their offsets tell them not to wait for each other.
    if (this.#surveyed.size > 0) task.requestCommit()
  }

  /** Whether lookups at this time find all that they can. */
  covers(time: number): boolean {
    return time < this.#pendingFrom && this.table.covers(time)
  }

  async prepare(): Promise<Prepared> {
    const { table } = this
    const memory = this.#memory
    const known = table.settings.fillers
    // A window can begin to close without a record in its processor's input.
    const ageMsMax = this.#hasWindowStage || table.hasWindowResults ? POLL_MS : OFFSETS_AGE_MS_MAX
    const areCircular = await Promise.all(known.map((it) => this.#isCircular(it.name, ageMsMax)))
    const awaited = known.filter((_, at) => !areCircular[at])
    const stages = await Promise.all(awaited.map((it) => this.#stagesOf(it, ageMsMax)))
    return { awaited, look: new FillerLook(this.#task, stages.flat(), memory) }
  }

  /** Reads the table for the records that were written before this call. */
  async read(read: TableRead, prepared: Prepared): Promise<void> {
    const { table } = this
    if (read.hasRecords || read.time >= this.#pendingFrom) {
      const wait = new FillerWait(this.#task, this.#settings.owner, table.settings, read.waitedMs)
      const round = { ...read, wait, look: prepared.look, pendingFrom: LATER }
      await this.#readAfterFillers(round, prepared).finally(() => wait.end())
      this.#pendingFrom = round.pendingFrom
      table.missedFiller = wait.missed
    } else {
      const ends = await table.checked(() => table.log.listEnds('read_committed'))
      await this.#noteUnknownFillers()
      await table.read(read.time, ends)
    }
  }

  async #readAfterFillers(round: Round, { awaited, look }: Prepared): Promise<void> {
    const { table } = this
    const last = awaited.at(-1)
    const { log } = table
    const ends = await table.checked(() =>
      last ? look.list(log.partitions, this.#settings.owner) : log.listEnds('read_committed'),
    )
    for (const filler of awaited) await this.#await(filler, round)
    if (this.#entities.length > 0) {
      round.look = undefined
      round.onWait()
      const waiter = { owner: this.#settings.owner, givesUp: round.wait.givesUp }
      await catchUpEntities(this.#task, this.#entities, waiter)
    }
    this.#memory = look.memory(round.wait.missed === undefined)
    await this.#readTable(round, last?.name, round.look && ends)
  }

  /** With a `filler`, it waits for the open transactions in the table too, until the wait's limit. */
  async #readTable(
    { time, previous, wait }: Round,
    filler: string | undefined,
    listed: TableEnds | undefined,
  ): Promise<void> {
    const { table } = this
    const { log } = table
    wait.pause()
    const isolation = filler === undefined ? 'read_committed' : 'read_uncommitted'
    const [ends] = await Promise.all([listed ?? log.listEnds(isolation), previous])
    if (filler === undefined) return void (await table.read(time, ends))
    const isHeldUp = ({ offsets }: TableEnds): boolean =>
      offsets.some((offset, partition) => offset < (ends.offsets[partition] ?? 0n))
    wait.awaitTable(filler, () => log.listEnds('read_committed').then(isHeldUp))
    if (!(await table.read(time, ends, wait.limit))) {
      const committed = await log.listEnds('read_committed')
      if (isHeldUp(committed)) wait.giveUp()
      await table.read(time, committed)
    }
    wait.pause()
  }

  /** The processors before a filler, the furthest first, and then the filler. */
  async #stagesOf(filler: KnownProcessor, ageMsMax: number): Promise<Stage[]> {
    const stageOf = async (processor: KnownProcessor): Promise<Stage> => {
      const read = (age: number): Promise<UpstreamGroup> =>
        readGroup(this.#task.client, processor.name, this.#settings, age)
      const group = await read(ageMsMax)
      // Without offsets it has named no inputs, so nothing would show that it has moved.
      return { ...processor, group: group.offsets.size > 0 ? group : await read(POLL_MS) }
    }
    const named = await Promise.all((this.#surveyed.get(filler.name) ?? [filler]).map(stageOf))
    const others = (named.at(-1)?.group.upstream ?? []).filter((name) =>
      named.every((it) => it.name !== name),
    )
    const before = others.map((name) => stageOf({ name, inputs: [] }))
    return [...(await Promise.all(before)), ...named]
  }

  /** Waits until a filler that is given by name has started, and those before it, so that their inputs are known. */
  async #awaitStart({ name }: KnownProcessor, round: Round): Promise<void> {
    const { client, signal } = this.#task
    // A circle through a table is no error, so the survey is made under a name that no processor has.
    const settings = { ...this.#settings, name: ANY_PROCESSOR }
    while (this.#surveyed.has(name) && this.#surveyed.get(name) === undefined) {
      round.look = undefined
      const { stages, missing } = await survey(client, settings, [name])
      const absent = missing.find(({ refusal }) => refusal === undefined)
      if (absent === undefined) {
        // Reading a group that may not be described gives the warning.
        const refused = missing.map((it) => ({ name: it.name, inputs: [] }))
        const others = stages.filter((it) => it.name !== this.#settings.name)
        this.#surveyed.set(name, [...refused, ...others])
        return
      }
      const group = await readGroup(client, absent.name, settings)
      if (round.wait.givesUpAbsent(absent.name, group)) return
      round.onWait()
      await sleep(client.doors, POLL_MS)
      signal.throwIfAborted()
    }
  }

  /** Waits until the filler has sent all for the round's time, and notes from when its outputs are still missing. */
  async #await(filler: KnownProcessor, round: Round): Promise<void> {
    const { client, signal } = this.#task
    const { time, wait } = round
    await this.#awaitStart(filler, round)
    let stages = await this.#stagesOf(filler, LATER)
    // The filler may have learnt of a further processor since its offsets were read.
    if (stages.some(({ name }) => round.look?.idleGroupOf(name) === undefined))
      stages = await this.#stagesOf(filler, POLL_MS)
    const closings = new ClosingWindows()
    for (;;) {
      let pendingFrom = LATER
      const groups: UpstreamGroup[] = []
      for (const stage of stages) {
        const group = await this.#catchUp(stage, filler, round)
        if (group === undefined) return
        namesItsWriters(stage.name, group.frontiers, this.#settings)
        groups.push(group)
        let own = Math.min(...group.frontiers.flatMap((it) => (it ? this.#pendingIn(it) : [])))
        // While an earlier stage has something pending, this stage has not had all its records.
        if (pendingFrom > time && closings.areLeft(stage.name, group)) own = NEVER
        if (own <= time) round.look = undefined
        if (own <= time && wait.givesUp(stage.name, group, [])) continue
        pendingFrom = Math.min(pendingFrom, own)
      }
      this.#noteStages(filler.name, groups)
      if (pendingFrom > time) {
        round.pendingFrom = Math.min(round.pendingFrom, pendingFrom)
        return
      }
      round.onWait()
      await sleep(client.doors, POLL_MS)
      signal.throwIfAborted()
      if (await this.#isCircular(filler.name)) return
    }
  }

  /** The order of a filler's records depends on its stages, also in a read that no record waits for. */
  async #noteUnknownFillers(): Promise<void> {
    for (const filler of this.table.settings.fillers) {
      if (this.#committed.has(filler.name)) continue
      const groups = (await this.#stagesOf(filler, 0)).map(({ group }) => group)
      this.#noteStages(filler.name, groups)
    }
  }

  /** `groups` are those of the stages up to the filler, which comes last. */
  #noteStages(filler: string, groups: readonly UpstreamGroup[]): void {
    const frontiers = groups.flatMap((group) => group.frontiers.flatMap((it) => it ?? []))
    const { stateless } = this.table.order
    this.#hasWindowStage ||= frontiers.some((it) => sendsResults(it.chain?.declaration))
    const hasCommitted = (groups.at(-1)?.offsets.size ?? 0) > 0
    this.table.openWindows.set(filler, Math.min(...groups.map(firstOpenIn)))
    if (hasCommitted) this.#committed.add(filler)
    const isStateless = frontiers.every(({ chain }) => chain?.isStateless)
    if (hasCommitted && isStateless && this.#entities.length === 0) stateless.add(filler)
    else stateless.delete(filler)
  }

  /** The group of a stage once that has caught up, or the wait has given it up. Undefined in a circle. */
  async #catchUp(
    stage: Stage,
    filler: KnownProcessor,
    round: Round,
  ): Promise<UpstreamGroup | undefined> {
    // A look does not cover the entities before a stage.
    const look = entitiesBefore(stage, stage.group).length === 0 ? round.look : undefined
    const idle = look?.idleGroupOf(stage.name)
    if (idle !== undefined) return idle
    round.look = undefined
    round.onWait()
    const isVoid = (): Promise<boolean> => this.#isCircular(filler.name)
    const waiter = { owner: this.#settings.owner, isVoid, givesUp: round.wait.givesUp }
    return (await catchUp(this.#task, stage, waiter, look?.endsOf(stage.name)))?.last
  }

  /** A table with a function `timestamp` has other times than its filler, so any of its lookups may need a key. */
  #pendingIn({ blocked, closing, chain }: Frontier): number {
    const { timestamp } = this.table.settings
    // `blocked` leaves out a key that has failed for a while, but only `maxWait` ends a wait.
    const retried = Math.min(blocked, chain?.failing ?? LATER)
    if (timestamp !== undefined) return retried < LATER ? NEVER : LATER
    return this.table.hasWindowResults ? Math.min(retried, closing) : retried
  }

  /** Whether the filler waits for this processor, through inputs or tables. */
  async #isCircular(filler: string, ageMsMax: number = POLL_MS): Promise<boolean> {
    const { name, owner } = this.#settings
    const names = new Set([filler])
    for (const each of names) {
      if (names.has(name) || names.has(ANY_PROCESSOR) || names.size > DEPENDENCIES_MAX) return true
      const { client } = this.#task
      const { upstream, fillers, offsets } = await readGroup(client, each, { owner }, ageMsMax)
      // A processor that waits with its first record has no offset yet.
      const others = offsets.size > 0 ? [...upstream, ...fillers] : await awaitedBy(client, each)
      for (const other of others) names.add(other)
    }
    return false
  }
}
