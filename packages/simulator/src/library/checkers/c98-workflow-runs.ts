// C98: a workflow's run comes to what its program gives without faults. The journals are read from the changelog.
import type { LibraryChecker, Violation } from '../library-workload.ts'
import { type CommittedLog, isVisible } from '../logs/committed-log.ts'
import {
  ATTEMPTS,
  type Ending,
  evaluate,
  failureText,
  leavesThatMayLose,
  type ModelCall,
  NEVER,
  type Program,
  receivedText,
  stepText,
  type Timed,
} from './workflow-model.ts'

export const workflowRuns: LibraryChecker = {
  id: 'C98',
  name: 'workflow-runs',
  promise:
    'a run of a workflow ends as it would without faults, repeats no finished step, and loses no signal or ask',
}

/** What callers have done to one run. */
export interface StartedRun {
  readonly id: string
  readonly program: Program
  isAcknowledged: boolean
  isCancelled: boolean
  /** By name. An early one was acknowledged before the start was sent. */
  readonly signals: Map<
    string,
    { readonly value: string; isEarly: boolean; isAcknowledged: boolean }
  >
  /** What `result()` has given. */
  readonly results: Ending[]
}

/** A call of a step's function. */
export interface StepCall {
  readonly input: string
  readonly key: string
  /** What the function has got from `Date`, `Math.random` and `randomUUID` at its beginning. */
  readonly drawn: string
  readonly atUs: number
  /** When its process began. */
  readonly processAtUs: number
}

/** All that is known of one workload. */
export interface WorkflowEvidence {
  readonly runs: readonly StartedRun[]
  /** By `<run> <step>`, like `asks`. */
  readonly calls: ReadonlyMap<string, readonly StepCall[]>
  /** How many asks of each step the entity has applied. */
  readonly asks: ReadonlyMap<string, number>
  readonly stored: Stored
  readonly atUs: number
  /** All messages have been handled. */
  readonly isSettled: boolean
}

/** The last value of each key of a changelog. */
export type Stored = ReadonlyMap<string, { readonly value: string; readonly atUs: number }>

interface StoredOutcome {
  readonly value?: string
  readonly error?: {
    readonly name: string
    readonly message: string
  }
}

interface StoredState {
  readonly signals: readonly { readonly name: string }[]
  readonly warnings?: readonly string[]
}

interface StoredEntry {
  readonly type: string
  readonly name: string
  readonly child?: { readonly id: string }
  readonly end?: { readonly position: number; readonly outcome: StoredOutcome }
  /** Of its record. */
  readonly atUs: number
}

const CANCELLED = / was cancelled\.$/
/** The error of a run names it. */
const FAILED = /^\S+ has failed: /

export function storedIn(logs: readonly CommittedLog[]): Stored {
  const stored = new Map<string, { value: string; atUs: number }>()
  for (const record of logs.flatMap(({ records }) => records).filter(isVisible)) {
    if (record.value === '') stored.delete(record.key)
    else stored.set(record.key, record)
  }
  return stored
}

export function checkWorkflows(evidence: WorkflowEvidence): readonly Violation[] {
  const judge = new Judge(evidence, journalsIn(evidence.stored))
  for (const run of evidence.runs) judge.check(run)
  return judge.violations
}

/** In words. A signal is acknowledged once it is in the inbox, which may be long before its ended run stores it. */
export function missingSignal(runs: readonly StartedRun[], stored: Stored): string | undefined {
  const journals = journalsIn(stored)
  for (const { id, signals } of runs) {
    if (!stored.has(`j:${id}\0r`)) continue
    const state: StoredState = JSON.parse(stored.get(`s:${id}`)?.value ?? '')
    for (const [name, { isAcknowledged }] of signals)
      if (isAcknowledged && signalCount(name, state, journals.get(id)) === 0)
        return `the run ${id} does not get the signal ${name}`
  }
  return undefined
}

function signalCount(
  name: string,
  { signals }: StoredState,
  journal: ReadonlyMap<string, StoredEntry> | undefined,
): number {
  const isReceived = journal?.get(name)?.end?.outcome.value !== undefined
  return signals.filter((it) => it.name === name).length + Number(isReceived)
}

function journalsIn(stored: Stored): Map<string, Map<string, StoredEntry>> {
  const journals = new Map<string, Map<string, StoredEntry>>()
  for (const [key, { value, atUs }] of stored) {
    const [, id] = /^j:(.*)\0e/.exec(key) ?? []
    if (id === undefined) continue
    const entry: StoredEntry = { ...JSON.parse(value), atUs }
    // The tally judges those.
    if (entry.type === 'send') continue
    journals.set(id, (journals.get(id) ?? new Map()).set(entry.name, entry))
  }
  return journals
}

function endingOf({ value = '', error }: StoredOutcome): Ending {
  return { text: error?.message ?? value, isError: error !== undefined }
}

class Judge {
  readonly violations: Violation[] = []
  readonly #evidence: WorkflowEvidence
  /** By run. */
  readonly #drawn = new Map<string, string>()
  readonly #journals: ReadonlyMap<string, ReadonlyMap<string, StoredEntry>>

  constructor(
    evidence: WorkflowEvidence,
    journals: ReadonlyMap<string, ReadonlyMap<string, StoredEntry>>,
  ) {
    this.#evidence = evidence
    this.#journals = journals
  }

  /** Returns its stored result. That it ends at all is a matter of V01. */
  check(run: StartedRun): Ending | undefined {
    const { id, program, results } = run
    const unasked = new Map(this.#journals.get(id))
    const calls: ModelCall[] = []
    const model = evaluate(program, { position: 0, text: '', isError: false }, (call) => {
      const entry = unasked.get(call.leaf.name)
      unasked.delete(call.leaf.name)
      if (entry === undefined) calls.push(call)
      return entry === undefined ? NEVER : this.#outcomeOf(run, call, entry)
    })
    for (const name of unasked.keys()) this.#found(id, `has called ${name}, unlike the model`)
    const stored = this.#evidence.stored.get(`j:${id}\0r`)?.value
    if (stored === undefined) return undefined
    for (const { leaf, position } of calls)
      if (position < model.position) this.#found(id, `has ended without calling ${leaf.name}`)
    const result = endingOf(JSON.parse(stored))
    const hasLeftSteps = this.#checkEnd(run, result)
    // A cancellation has stopped the steps and children that went on after the function had returned.
    const isStopped =
      run.isCancelled && hasLeftSteps && !model.isError && CANCELLED.test(result.text)
    const expected = isStopped ? result : model
    const thrown = (text: string): string => text.replace(FAILED, '')
    const isSame = ({ text, isError }: Ending): boolean =>
      isError === expected.isError &&
      (text === expected.text || (isError && thrown(text) === expected.text))
    for (const ending of [result, ...results])
      if (model.position === NEVER.position || !isSame(ending))
        this.#found(id, `has ended with '${ending.text}', and the model with '${model.text}'`)
    return result
  }

  /**
   * Each signal is received or still stored, and each step and child is finished or a loser. Only a run with an error
   * may report one instead. Returns whether one has not finished.
   */
  #checkEnd({ id, program, signals }: StartedRun, { isError }: Ending): boolean {
    const { stored, isSettled } = this.#evidence
    const state: StoredState = JSON.parse(stored.get(`s:${id}`)?.value ?? '')
    const journal = this.#journals.get(id)
    for (const [name, { isAcknowledged }] of signals) {
      const count = signalCount(name, state, journal)
      if (count > 1 || (count === 0 && isAcknowledged && isSettled))
        this.#found(id, `has the signal ${name} ${count} times`)
    }
    const mayLose = leavesThatMayLose(program).map(({ name }) => name)
    const isReported = state.warnings?.some((it) => it.includes('without waiting for')) === true
    const left = [...(journal?.values() ?? [])].filter(
      ({ type, end }) => (type === 'step' || type === 'child') && !end,
    )
    for (const { name } of left)
      if (!mayLose.includes(name) && !(isError && isReported))
        this.#found(
          id,
          isError ? `has given up ${name} without a warning` : `has completed without ${name}`,
        )
    return left.length > 0
  }

  #outcomeOf(run: StartedRun, call: ModelCall, entry: StoredEntry): Timed {
    const { leaf, input } = call
    const { end, child } = entry
    let expected: Ending | undefined = { text: input, isError: false }
    if (leaf.type === 'step') {
      this.#checkCalls(run.id, call, entry)
      const isError = leaf.failures >= ATTEMPTS
      expected = { text: isError ? failureText(leaf.name) : stepText(leaf.name, input), isError }
    } else if (leaf.type === 'child') {
      const its = { program: leaf.program, isCancelled: true, signals: new Map(), results: [] }
      expected = child && this.check({ ...its, id: child.id, isAcknowledged: true })
    }
    const hasEnded = this.#evidence.stored.has(`j:${run.id}\0r`)
    if (end === undefined && hasEnded && leaf.type === 'step' && !leaf.isCancellable)
      this.#found(run.id, `has ended before ${leaf.name}, which is not cancellable`)
    if (end === undefined) return NEVER
    const { position, outcome } = end
    let got = endingOf(outcome)
    if (!got.isError && leaf.type === 'sleep') got = { text: input, isError: false }
    if (!got.isError && leaf.type === 'receive') {
      const { value, isEarly = false } = run.signals.get(leaf.name) ?? {}
      got = { text: receivedText(outcome.value), isError: false }
      const mayLose = leavesThatMayLose(run.program).includes(leaf)
      const hasMissed = outcome.value === undefined && (!isEarly || mayLose)
      expected = { text: receivedText(hasMissed ? undefined : value), isError: false }
    }
    const isCancelled = got.isError && CANCELLED.test(got.text)
    // A start whose outcome is unknown may be stored after the cancellation.
    const mayPrecedeStart = !run.isAcknowledged && call.position === 0
    const isAllowed = isCancelled
      ? run.isCancelled && (leaf.type !== 'step' || leaf.isCancellable || mayPrecedeStart)
      : // Faults may use up the attempts of a step: its asks time out, or its process keeps ending.
        leaf.type === 'step' && outcome.error?.name === 'ActorError'
    if (!isAllowed && (got.text !== expected?.text || got.isError !== expected.isError))
      this.#found(run.id, `got '${got.text}' from ${leaf.name}, and the model '${expected?.text}'`)
    if (position <= call.position) this.#found(run.id, `ended ${leaf.name} before its call`)
    return { ...got, position }
  }

  #checkCalls(id: string, { leaf, input }: ModelCall, { end, atUs }: StoredEntry): void {
    const { name } = leaf
    const calls = this.#evidence.calls.get(`${id} ${name}`) ?? []
    const other = calls.find((call) => call.input !== input)
    if (other) this.#found(id, `has called ${name} with '${other.input}', not with '${input}'`)
    if (new Set(calls.map(({ key }) => key)).size > 1) this.#found(id, `has two keys for ${name}`)
    for (const [at, call] of calls.entries()) {
      const drawn = this.#drawn.get(id) ?? call.drawn
      this.#drawn.set(id, drawn)
      if (call.drawn !== drawn) this.#found(id, `has drawn '${drawn}', and then '${call.drawn}'`)
      if (end === undefined || call.atUs <= atUs) continue
      const isOwner = call.processAtUs > atUs || call.processAtUs === calls[at - 1]?.processAtUs
      const excuse = isOwner ? undefined : 'a step that a former owner began'
      this.#found(id, `has called ${name} again after its outcome was committed`, excuse)
    }
    const asks = this.#evidence.asks.get(`${id} ${name}`) ?? 0
    const wanted = leaf.type === 'step' ? leaf.asks : 0
    if (asks > wanted || (end?.outcome.value !== undefined && asks < wanted))
      this.#found(id, `has had ${asks} of the ${wanted} asks of ${name} applied`)
  }

  #found(id: string, what: string, excuse?: string): void {
    const { atUs } = this.#evidence
    this.violations.push({ checker: workflowRuns, sentence: `the run ${id} ${what}`, atUs, excuse })
  }
}
