// The tables that a run finds by itself: looks into its databases before, with and after the inputs, and keeps what the
// decisions in `../database` need from one look to the next.

import type { TablePlan, TotalPlan } from '@actorlog/chaos/plan'
import {
  type ApplicationEvidence,
  type ArrayRows,
  addressText,
  arrayRowsOf,
  type Choice,
  choiceOf,
  type FoundStore,
  type FoundStores,
  findingsIn,
  followStore,
  givenBy,
  lookOf,
  OwnChanges,
  placeText,
  planLinesOf,
  reviewOf,
  type StoreReader,
  type Survey,
  type Table,
  type TableReview,
  type TableSearch,
  type TablesLook,
  tableName,
  tablesText,
  unchecked,
  whereLooked,
  whyWaiting,
  withArrayRows,
} from '../index.ts'
import { type DatabaseDoor, type DatabaseDoors, type GivenDatabase, messageOf } from './doors.ts'
import { FoundStoreIds } from './found-store.ts'
import type { CheckedTable } from './other-tables.ts'
import { type Depth, LIMITS, Surveyor } from './surveyor.ts'

/** Those of all databases of one run. */
export class FoundTables implements TableSearch {
  /** By the names of the stores that were found. */
  readonly readers: Map<string, StoreReader> = new Map()
  readonly #stores = new Map<FoundStore, FoundStoreIds>()
  readonly #given: readonly GivenDatabase[]
  readonly #surveyors: readonly Surveyor[]
  readonly #ignored: readonly string[]
  readonly #doors: DatabaseDoors
  readonly #own = new OwnChanges()
  /** For each start, the requests up to then. */
  readonly #before: ReadonlySet<string>[] = []
  #choice: Choice | undefined
  #arrays: readonly ArrayRows[] = []

  constructor(
    databases: readonly (GivenDatabase & { readonly door: DatabaseDoor })[],
    ignored: readonly string[],
    doors: DatabaseDoors,
    withoutResults: readonly string[] = [],
  ) {
    this.#given = databases
    this.#ignored = ignored
    this.#doors = doors
    this.#surveyors = databases.map(
      ({ door, name }) =>
        new Surveyor(door, databases[1] ? name : undefined, LIMITS, [
          ...ignored,
          ...withoutResults,
        ]),
    )
  }

  /** Undefined until they are chosen. */
  get checked(): CheckedTable[] | undefined {
    if (this.#choice === undefined) return undefined
    const { stores, totals, queues } = this.#choice.findings
    const firsts = stores.flatMap(({ candidates }) => candidates.map(({ survey }) => survey))
    const inputs = this.#choice.given.inputs.filter(({ isOutput }) => !isOutput)
    const partial = stores.flatMap(({ sources, where, candidates: [first, other] }) =>
      where || (!other && (first?.traces.length ?? 0) < inputs.length) ? sources : [],
    )
    return [
      ...stores.flatMap(({ sources }) => sources),
      ...totals,
      ...queues.map(({ survey }) => survey),
    ].map(({ table }) => ({
      table,
      isPartial: partial.some((each) => each.table === table),
      rows: firsts.find((each) => each.table === table)?.rows ?? [],
    }))
  }

  /** Before the applications start. */
  async open(): Promise<void> {
    await this.#markStart(new Set())
  }

  /** The values that were in the databases before the run. */
  *oldValues(): Iterable<string> {
    for (const surveyor of this.#surveyors)
      for (const row of surveyor.oldRows()) for (const cell of row) if (cell !== null) yield cell
  }

  async markStart(requests: ReadonlySet<string>, idle: () => Promise<unknown>): Promise<void> {
    const started = await this.#markStart(requests)
    await idle()
    this.#own.noteStart(started, await this.#markStart(requests))
  }

  async look(wholes: readonly ApplicationEvidence[], hasCommitted: boolean): Promise<TablesLook> {
    // `choose` reports a database that cannot be searched.
    const whole = await this.#survey('quick').catch(() => undefined)
    if (whole === undefined) return { hasWorked: false, rows: 0, shown: 'all' }
    const given = givenBy(wholes, this.#before)
    const survey = withArrayRows(whole, arrayRowsOf(this.#own.withoutTimers(whole), given))
    const findings = findingsIn(this.#own.withoutTimers(survey), given)
    const hasWorked = this.#own.noteLook(survey, findings.traced, hasCommitted)
    return { hasWorked, ...lookOf(survey, findings, given) }
  }

  async choose(wholes: readonly ApplicationEvidence[], hasSeenJob = false): Promise<FoundStores> {
    const before = [...this.#before]
    const requests = new Set(wholes[0]?.history.http.accepted.map(({ id }) => id))
    for (const each of this.#surveyors) each.keepsColumns = false
    const whole = await this.#markStart(requests).catch(messageOf)
    if (typeof whole === 'string')
      return {
        stores: [],
        totals: [],
        unjudgeable: [`the database could not be searched: ${whole}`],
      }
    const untimed = this.#own.withoutTimers(whole)
    this.#arrays = arrayRowsOf(untimed, givenBy(wholes, before))
    // The last inputs may wait in a batch that is not full.
    if (this.#arrays.length === 0) {
      const committed = givenBy(wholes, before, ({ state }) => state !== 'uncommitted')
      this.#arrays = arrayRowsOf(untimed, committed)
    }
    const survey = withArrayRows(whole, this.#arrays)
    const chosen = choiceOf(survey, this.#own, wholes, before)
    const { stores, totals } = chosen.findings
    const isSending = wholes.some(({ history }) => history.sends.counts.sent > 0)
    // The rows of an outbox may be all that it stores.
    if (stores.length + totals.length === 0 && !(isSending && chosen.findings.queues.length > 0))
      return {
        stores: [],
        totals: [],
        unjudgeable: whereLooked(survey, chosen.findings, chosen.given),
        isUntouched: chosen.findings.unchecked.length === 0,
      }
    // Rows that have rested for the interval of the user's job are finished.
    const waiting = chosen.given.jobInterval ? undefined : whyWaiting(chosen)
    if (waiting) return { stores: [], totals: [], unjudgeable: waiting }
    for (const each of this.#surveyors) each.keepsColumns = true
    this.#stores.clear()
    this.readers.clear()
    const failed = await Promise.all(stores.map((store) => this.#adopt(store, requests)))
    const findings = {
      ...chosen.findings,
      stores: stores.filter((store) => this.#stores.has(store)),
      unchecked: [
        ...chosen.findings.unchecked,
        ...this.#arrays.flatMap((it) => it.unchecked),
        ...failed.flat(),
      ],
    }
    this.#choice = { ...chosen, findings, hasSeenJob }
    return this.#found(this.#choice)
  }

  readSoon(): void {
    for (const read of this.readers.values()) void read(true)
  }

  async review(wholes: readonly ApplicationEvidence[]): Promise<TableReview | undefined> {
    if (this.#choice === undefined) return undefined
    const survey = await this.#survey().catch(messageOf)
    if (typeof survey !== 'string') {
      const seen = withArrayRows(survey, this.#arrays)
      const review = reviewOf(this.#choice, seen, this.#own, wholes, this.#stores)
      return { ...review, gaps: [...review.gaps, ...this.#arrays.flatMap((it) => it.gaps)] }
    }
    const unread = {
      output: 'the database',
      reason: `it could not be read in the end: ${survey}`,
      excuses: [],
    }
    const nothing = { gaps: [], problems: [], remarks: [], lost: [] }
    return { ...nothing, unchecked: [unread], columns: undefined, waiting: 0 }
  }

  optionFor(names: readonly string[]): string {
    return `--ignore-table ${this.#doors.shellWord(names.join())}`
  }

  /** Why a total has no value that means anything: its table is one whose rows are being deleted. */
  whyUnread({ table }: TotalPlan): string | undefined {
    const [store, ids] =
      [...this.#stores].find(([{ sources }]) =>
        sources.some((it) => tableName(it.table) === table?.name),
      ) ?? []
    return ids?.gone[0] && `${store?.name} is not checked: ${ids.problem}`
  }

  async #markStart(requests: ReadonlySet<string>): Promise<Survey> {
    const all = await Promise.all(this.#surveyors.map((each) => each.markStart()))
    this.#before.push(requests)
    return merged(all)
  }

  async #survey(depth?: Depth): Promise<Survey> {
    return merged(await Promise.all(this.#surveyors.map((each) => each.survey(depth))))
  }

  #positionOf({ database }: Table): number {
    return this.#given.findIndex(({ name }) => name === (database ?? name))
  }

  /** Resolves to its tables, if their query fails. */
  async #adopt(
    store: FoundStore,
    requests: ReadonlySet<string>,
  ): Promise<Choice['findings']['unchecked']> {
    const tables = store.sources.map(({ table }) => table)
    const surveyor = tables[0] && this.#surveyors[this.#positionOf(tables[0])]
    if (surveyor === undefined) return []
    const ids = new FoundStoreIds(store, surveyor, this.#doors.now)
    try {
      await ids.open(requests)
      this.#stores.set(store, ids)
      this.readers.set(
        store.name,
        followStore([], () => ids.read(), this.#doors.now),
      )
      return []
    } catch (error) {
      const reason = `its query failed: ${messageOf(error)}`
      return tables.map((table) => ({ ...unchecked(table, reason), allowsFaults: true }))
    }
  }

  #found(choice: Choice): FoundStores {
    const { stores, totals, queues, unchecked, inboxes } = choice.findings
    const tableOf = (
      tables: readonly Table[],
      columns: readonly string[],
      suffix = '',
    ): TablePlan => ({
      service: (tables[0] && this.#given[this.#positionOf(tables[0])]?.proxy) ?? '',
      name: tables.map(tableName).join(', '),
      columns,
      excuses: tables.map((table) => tableName(table) + suffix),
    })
    return {
      stores: stores.map((store) => {
        const [{ name, query, sources, where }, inbox] = [store, inboxes.get(store)]
        const table = tableOf(
          sources.map((each) => each.table),
          sources.map(({ place }) => placeText(place)),
        )
        return {
          ...{ name, stored: query, ...(where && { where }) },
          table: { ...table, ...(inbox && { inbox: tableName(inbox) }) },
        }
      }),
      queues: queues.map(({ survey, traces }) =>
        tableOf([survey.table], [placeText(traces[0].place)]),
      ),
      totals: totals.map(({ mayFollow, name, query, table, column, measure, value }) => ({
        plan: {
          ...{ command: query, ...(measure && { of: measure.of }) },
          table:
            column === undefined
              ? tableOf([table], ['number of rows'])
              : {
                  ...tableOf([table], [`sum of ${column}`], `.${column}`),
                  ...(mayFollow && { mayFollow }),
                },
        },
        ...{
          title: name,
          isConstant: measure === undefined,
          start: { value, inputs: choice.inputs },
        },
      })),
      unchecked,
      lines: [
        ...planLinesOf(choice, this.#doors.shellWord),
        // The application may yet create such a table under faults.
        ...this.#ignored.flatMap((name) =>
          choice.survey.excused.includes(name)
            ? []
            : `warning: ${this.optionFor([name])} names no table or column so far; the search has found ${tablesText(choice.survey)}`,
        ),
        ...this.#given.flatMap(({ address, whyNoProxy }) =>
          whyNoProxy ? `${addressText(address)} has no proxy: ${whyNoProxy}` : [],
        ),
      ],
    }
  }
}

function merged(all: readonly Survey[]): Survey {
  return {
    tables: all.flatMap(({ tables }) => tables),
    excused: all.flatMap(({ excused }) => excused),
    places: all.flatMap(({ places }) => places),
    skipped: all.flatMap(({ skipped }) => skipped),
  }
}
