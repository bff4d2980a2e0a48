// The rows of a total: what each reading says of the inputs since the one before. `run/total.ts` takes the readings.

import { DUPLICATE_EVENT, fedTwice } from '../../facts/duplicate-events.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { tableOf } from '../../facts/tables.ts'
import {
  type Addend,
  amountOf,
  type Balance,
  balanceOf,
  hasRelayedWork,
  isConstant,
  type Measure,
  measuresOf,
  numberText,
  skippedAmong,
  type TotalHop,
  type TotalRow,
  withStoredDue,
} from '../../facts/totals.ts'
import { placesOfAddends, withSetAside } from '../../roles/set-aside.ts'

/** How long a total must stand still before it counts. */
const STEADY_MS = {
  /** Longer than the usual interval of automatic commits. */
  committed: 6_000,
  doubled: 1_000,
} as const

/** A value of the total, and the inputs that it has or that can no longer change it. */
export interface Known {
  readonly value: number
  readonly inputs: ReadonlySet<string>
}

/** A total between two comparisons. Dead letters before `knownMs` are accounted for. */
export interface TotalAccount extends TotalHop {
  readonly known: Known
  readonly knownMs: number
  /** When it was last right. */
  readonly rightMs: number
}

/** The value of a total at one time, and the inputs until then. */
export interface Reading {
  readonly atMs: number
  readonly value: number
  readonly addends: readonly Addend[]
  /** The evidence of each application. */
  readonly wholes: readonly ApplicationEvidence[]
  /** For how long the value and the inputs have been the same; 0 at their first read. */
  readonly steadyMs: number
}

/** The fault after which a total is compared. */
export interface Occasion extends Pick<TotalRow, 'step' | 'application'> {
  /** The applications have been stopped, so the total cannot change any more. */
  readonly isFinal?: boolean
}

/** The account of a total, if a measure explains how it has changed since one of these values. `of` is the user's. */
export function openAccount(
  name: string,
  of: string | undefined,
  starts: readonly Known[],
  reading: Reading,
): TotalAccount | undefined {
  const { value, steadyMs, atMs } = reading
  const types = steadyMs < STEADY_MS.committed ? ['complete'] : ['complete', 'committed']
  // A later start would hide the requests that were skipped before it. The first comparison finds them lost.
  const skipped = skippedAmong(reading.addends, reading.wholes).filter(({ located }) => !located)
  const choices = [
    ...(skipped[0] ? starts.slice(-1) : []).map((known) => ({ known, lost: skipped })),
    ...starts.map((known) => ({ known, lost: undefined })),
  ]
  for (const { known, lost } of steadyMs > 0 ? choices : []) {
    const start = { known, knownMs: 0, unknown: new Map() }
    const own = inputsSince(start, reading).filter((it) => !lost?.includes(it))
    const fits = (each: Measure): boolean =>
      types.includes(balanceOf(each, own, value - known.value, value).type)
    const measure = value !== known.value && measuresOf(own, of).find(fits)
    if (measure) return { ...start, name, measure, rightMs: lost ? 0 : atMs, rows: [] }
  }
  return undefined
}

/** The account of a sum to which no input adds anything. */
export function constantAccount(
  name: string,
  known: Known,
  { atMs, addends }: Reading,
): TotalAccount {
  const measure = { of: 'count', factors: new Map(addends.map(({ source }) => [source, 0])) }
  return { name, measure, known, knownMs: 0, rightMs: atMs, unknown: new Map(), rows: [] }
}

/** The account with a row for this reading; undefined while the total may yet change. `withinMs` is `heal.within`. */
export function withReading(
  account: TotalAccount,
  reading: Reading,
  { step, application, isFinal }: Occasion,
  withinMs: number,
): TotalAccount | undefined {
  const { measure, rows } = account
  const { steadyMs, atMs } = reading
  const { own, balance } = balanced(account, reading)
  if (!isFinal && steadyMs < steadyMsFor(measure, balance, own, withinMs)) return undefined
  // A batch would have made up for what was missing, and would hardly hold back the same amount again.
  const amounts = new Set(own.map((each) => amountOf(measure, each)))
  const hasGoneOn = balance.type === 'complete' && amounts.size > 1
  const confirmed = (row: TotalRow): TotalRow => (hasGoneOn && 'loss' in row && row.loss) || row
  return {
    ...account,
    ...knownAfter(account, own, reading, balance, withinMs),
    ...{ rightMs: atMs, knownMs: atMs },
    rows: [...rows.map(confirmed), rowOf(account, own, reading, balance, { step, application })],
  }
}

/** Where the amounts leave open which dead letters a total has, the ids in a store may tell. */
function balanced(
  account: TotalAccount,
  reading: Reading,
): { readonly own: readonly Addend[]; readonly balance: Balance } {
  const { measure, known } = account
  const of = (own: readonly Addend[]): ReturnType<typeof balanced> => ({
    own,
    balance: balanceOf(measure, own, reading.value - known.value, known.value),
  })
  const byAmounts = of(inputsSince(account, reading))
  if (byAmounts.balance.type !== 'ambiguous') return byAmounts
  const byIds = of(withStoredDue(byAmounts.own, reading.wholes))
  return 'shown' in byIds.balance ? byIds : byAmounts
}

function rowOf(
  account: TotalAccount,
  own: readonly Addend[],
  reading: Reading,
  balance: Balance,
  about: Pick<TotalRow, 'step' | 'application'>,
): TotalRow {
  const [{ measure, rightMs }, { value, wholes, atMs }] = [account, reading]
  if ('shown' in balance) return { ...about, fate: 'delivered' }
  if (balance.type === 'ambiguous')
    return { ...about, fate: 'undecided', cause: 'ambiguous', unknown: balance.unknown }
  const { difference } = balance
  const [whole] = about.step === DUPLICATE_EVENT ? wholes : []
  if (whole && isOffByDuplicates(whole, measure, reading.addends, difference))
    return { ...about, fate: 'delivered', byDuplicates: difference }
  const { mayFollow: column, excuses = [] } =
    (wholes[0] && tableOf(wholes[0].plan, account.name)) ?? {}
  if (column !== undefined && balance.type === 'doubled')
    return { ...about, fate: 'undecided', cause: 'position', column, excuse: excuses.join(', ') }
  const [place] = placesOfAddends(wholes, own, account.knownMs).unsure.values()
  if (place && balance.type === 'lost') return { ...about, fate: 'undecided', cause: 'role', place }
  // An application that keeps its offsets elsewhere never shows by a commit that it has finished an input.
  if (balance.type === 'pending' && wholes.every(({ history }) => history.counts.commits === 0)) {
    const loss = rowOf(account, own, reading, { type: 'lost', difference }, about)
    // No batch holds an input behind which a later process has started.
    const input = loss.fate === 'lost' && loss.input
    if (input && own.some((it) => it.located === input && it.state === 'due')) return loss
    return { ...about, fate: 'undecided', cause: 'uncommitted', difference, loss }
  }
  if (balance.type === 'pending' || (balance.type === 'lost' && hasRelayedWork(wholes)))
    return { ...about, fate: 'undecided', cause: 'uncommitted', difference }
  const sizes = own.map((it) => Math.abs(amountOf(measure, it))).filter(Boolean)
  if (sizes[0] && sizes.every((size) => Math.abs(difference) < size / 2))
    return { ...about, fate: 'undecided', cause: 'rounding', difference }
  const alike = own.filter(
    (it) => numberText(Math.abs(amountOf(measure, it))) === numberText(Math.abs(difference)),
  )
  const [input] = alike.length === 1 ? alike : []
  const isDoubled = input ? amountOf(measure, input) * difference > 0 : balance.type === 'doubled'
  return {
    ...{
      ...about,
      fate: isDoubled ? 'doubled' : 'lost',
      unfetched: skippedAmong(own, wholes).length,
    },
    ...{ sinceMs: rightMs, atMs, value, difference, input: input?.located },
  }
}

/** Whether a total is off by the amounts of events that the battery has fed twice without being asked. */
function isOffByDuplicates(
  evidence: ApplicationEvidence,
  measure: Measure,
  inputs: readonly Addend[],
  difference: number,
): boolean {
  const optional = fedTwice(evidence, inputs).map((each): Addend => ({ ...each, state: 'unknown' }))
  const { type } = balanceOf(measure, optional, difference)
  return optional.length > 0 && (type === 'complete' || type === 'ambiguous')
}

/** The inputs that a known value does not account for. */
function inputsSince(
  { known, knownMs, unknown }: Pick<TotalAccount, 'known' | 'knownMs' | 'unknown'>,
  { addends, wholes }: Reading,
): Addend[] {
  const own = addends
    .filter(({ name }) => !known.inputs.has(name))
    .map(
      (each): Addend =>
        unknown.has(each.name) ? { ...each, state: 'unknown', isOverdue: true } : each,
    )
  return withSetAside(wholes, own, knownMs)
}

/** An input of unknown fate may still be on its way, as through an outbox, so it stays open for `withinMs`. */
function knownAfter(
  { known, measure, unknown: before }: TotalAccount,
  own: readonly Addend[],
  { value, atMs }: Reading,
  balance: Balance,
  withinMs: number,
): Pick<TotalAccount, 'known' | 'unknown'> {
  // An ambiguous total does not show whether it has the uncommitted inputs either.
  const isOpen = ({ state }: Addend): boolean =>
    state === 'unknown' || (state === 'uncommitted' && balance.type === 'ambiguous')
  const open = isConstant(measure) ? [] : own.filter(isOpen)
  const unknown = new Map([...open.map(({ name }) => [name, atMs] as const), ...before])
  const added = own.filter(
    ({ state }) =>
      state === 'due' ||
      (state === 'uncommitted' && !['committed', 'ambiguous'].includes(balance.type)),
  )
  const shown = 'shown' in balance ? balance.shown : []
  const old = open.filter(({ name }) => atMs - (unknown.get(name) ?? 0) > withinMs)
  const closed = [...added, ...shown, ...old].map(({ name }) => name)
  return { unknown, known: { value, inputs: new Set([...known.inputs, ...closed]) } }
}

function hasOneSign(measure: Measure, addends: readonly Addend[]): boolean {
  return new Set(addends.map((it) => Math.sign(amountOf(measure, it))).filter(Boolean)).size === 1
}

function steadyMsFor(
  measure: Measure,
  { type }: Balance,
  own: readonly Addend[],
  withinMs: number,
): number {
  if (type === 'complete') return 1
  if (type === 'committed') return STEADY_MS.committed
  if (type === 'doubled' && hasOneSign(measure, own)) return STEADY_MS.doubled
  // A retry, or a job that updates the total, may have a long timer.
  return withinMs
}
