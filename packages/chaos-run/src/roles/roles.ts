// Gives each topic, table and collection that an application writes its role. A declaration wins. Otherwise the content
// decides: a dead letter holds enough of its input to process it again, and an id alone is a notice.

import { type DeclaredRole, isStore } from '@actorlog/chaos/plan'
import { plural } from '@actorlog/io-interfaces/wording'
import { inputTopics, outputTopics } from '../facts/backlog.ts'
import { deliveriesOf, outputAttempts } from '../facts/compare.ts'
import { type ApplicationEvidence, onceForEach } from '../facts/evidence.ts'
import { disturbancesOf, exposureOf, failsCalls, firstFaultMs, within } from '../facts/exposure.ts'
import { isInternalTopic } from '../facts/internal-topics.ts'
import {
  declaredRole,
  needsNoFeed,
  type Output,
  qualifiedName,
  suggestsDeadLetters,
} from './declared.ts'
import { wrapsValue } from './kept-values.ts'
import { libraryLetters } from './library-work.ts'
import { refusalsAmong } from './refusals.ts'
import { type Entry, entriesOf, gotFirstInputs, type Input, inputsOf } from './traffic.ts'

/** Without known results, an output with this share of the first inputs is a result itself. */
const RESULT_SHARE = 0.8
/** An output may serve several input topics in different ways. The first of these names it. */
const PRECEDENCE: readonly Role[] = ['dead-letters', 'retry', 'result', 'unknown', 'notice']
const ACCOMPANYING: Decision = {
  role: 'result',
  evidence: 'it gets inputs whose work has not failed',
}

/** What an output is for. */
export type Role = DeclaredRole | 'unknown'

/** The role of one output, as the report lists it. */
export interface OutputRole extends Output {
  readonly role: Role
  readonly isDeclared: boolean
  /** Why it has that role, as a clause. */
  readonly evidence: string
}

/** The same, with what it means for single inputs. */
export interface DecidedOutput extends OutputRole {
  /** The inputs that are not lost, since they can be processed from here, or were refused for their content. */
  readonly letters: readonly Entry[]
  /** Those of which only the user can say that. */
  readonly unsure: readonly Entry[]
  /** It has inputs in the place of their usual result, and each of its records accounts for its input. */
  readonly isAlternative: boolean
}

type Decision = Pick<OutputRole, 'role' | 'evidence'> & {
  /** The traffic fits dead letters too, so an input that ends here is not known to be lost. */
  readonly mayBeLetters?: boolean
  readonly refusals?: readonly Entry[]
}

/** What one output has of the inputs of one topic, or of the requests. */
interface Use {
  readonly output: Output
  readonly source: string | undefined
  readonly entries: readonly Entry[]
  /** All inputs of the source, and those that the output has. */
  readonly inputs: readonly Input[]
  readonly named: ReadonlySet<Input>
}

/** The outputs of one application. The evidence must have its expectations, stated or inferred. */
export const rolesOf: (evidence: ApplicationEvidence) => readonly DecidedOutput[] = onceForEach(
  (evidence) => [
    ...outputsOf(evidence).map((output) => decided(evidence, output)),
    ...libraryLetters(evidence),
  ],
)

/** Undefined if the application has not written to the topic. */
export function roleOfTopic(evidence: ApplicationEvidence, topic: string): Role | undefined {
  return rolesOf(evidence).find(({ kind, name }) => kind === 'topic' && name === topic)?.role
}

/** Whether the application writes a topic only when work fails. */
export function isForFailures(evidence: ApplicationEvidence, topic: string): boolean {
  const role = roleOfTopic(evidence, topic)
  return role === 'dead-letters' || role === 'retry' || role === 'notice'
}

/** What a pass must name: declarations that fit no output, and topics that only their name has kept from being fed. */
export function unusedRoles(evidence: ApplicationEvidence): string[] {
  const { plan, history, policy } = evidence
  if (plan.applications?.[1]) return []
  const written = rolesOf(evidence).flatMap((each) => [each.name, qualifiedName(each)])
  const known = [...written, ...inputTopics(evidence)]
  const unused = Object.keys(plan.roles ?? {}).filter((name) => !known.includes(name))
  const unfed = [...new Set(history.reads.map(({ topic }) => topic))].filter(
    (name) => policy.discovers && needsNoFeed(plan, name) && ![...known, ...unused].includes(name),
  )
  return [
    ...unused.map((name) => `${name}, which has a declared role and was not written`),
    ...(unfed[0] ? [`${unfed.join(', ')}, which got no record; an input needs --feed`] : []),
  ]
}

/** One entry for each output, of one application or of several. */
export function listedRoles(all: readonly OutputRole[]): OutputRole[] {
  return [...new Set(all.map(qualifiedName))]
    .flatMap((key) => foremost(all.filter((each) => qualifiedName(each) === key)) ?? [])
    .map(({ kind, name, role, isDeclared, evidence }) => ({
      kind,
      name,
      role,
      isDeclared,
      evidence,
    }))
}

function foremost<Item extends Decision>(items: readonly Item[]): Item | undefined {
  return items.toSorted((a, b) => PRECEDENCE.indexOf(a.role) - PRECEDENCE.indexOf(b.role))[0]
}

function outputsOf({ history, logs, plan }: ApplicationEvidence): Output[] {
  const topics = [...new Set(history.sends.all.map(({ topic }) => topic))]
    .map((name): Output => ({ kind: 'topic', name }))
    .filter((each) => !isInternalTopic(each.name) || declaredRole(plan, each))
  return [...logs.tables.map(({ kind, name }) => ({ kind, name })), ...topics]
}

function decided(evidence: ApplicationEvidence, output: Output): DecidedOutput {
  const declared = declaredRole(evidence.plan, output)
  const { isChecked = false } =
    evidence.logs.tables.find((each) => qualifiedName(each) === qualifiedName(output)) ?? {}
  const isExpected = output.kind === 'topic' && outputTopics(evidence.plan).includes(output.name)
  const isUsual = declared ? declared === 'result' : isUsualResult(evidence, output)
  const uses = (isUsual ? [] : usesOf(evidence, output)).map(
    (use): Decision & Pick<Use, 'entries'> => ({
      ...(declared
        ? { role: declared, evidence: '' }
        : withRefusals(evidence, use, decision(evidence, use))),
      entries: use.entries.filter(({ isGone }) => !isGone),
    }),
  )
  const fallback: Decision =
    isExpected || isChecked
      ? { role: 'result', evidence: 'it is checked against the inputs' }
      : isUsual
        ? ACCOMPANYING
        : { role: 'unknown', evidence: 'it has no id of an input' }
  // An inferred expectation is only a candidate, which the role confirms.
  const known = foremost<Decision>(
    fallback.role === 'result' && !evidence.isInferred ? [...uses, fallback] : uses,
  )
  const entriesAs = (role: Role): Entry[] =>
    uses.flatMap((it) => (it.role === role ? it.entries : []))
  const dead = entriesAs('dead-letters')
  const letters = dead.filter(({ holds }) => declared || holds === 'whole')
  return {
    ...output,
    role: declared ?? (known ?? fallback).role,
    evidence: declared ? 'it is declared' : (known ?? fallback).evidence,
    isDeclared: declared !== undefined,
    letters: [...letters, ...uses.flatMap(({ refusals = [] }) => refusals)],
    unsure: [
      ...entriesAs('unknown'),
      ...uses
        .flatMap((it) => (it.mayBeLetters ? it.entries : []))
        .filter(({ holds }) => holds !== 'id'),
      ...dead.filter(({ holds }) => !declared && holds === 'part'),
      // Where the run has only inferred what the results are, an event such as "payment failed" may be one of them.
      ...(evidence.isInferred && !declared ? entriesAs('notice') : []),
    ],
    isAlternative: letters.length > 0 && letters.length === dead.length,
  }
}

/**
 * The outputs that get every input are most of a run, and are judged at each look, so not all their content is read.
 */
function isUsualResult(evidence: ApplicationEvidence, output: Output): boolean {
  const { kind, name } = output
  if (evidence.logs.tables.some((it) => it.kind === kind && it.name === name && !it.rows[0]))
    return true
  const own = deliveriesOf(evidence).filter(
    ({ to }) => kind === 'topic' && [to].flat().includes(name),
  )
  if (own.length === 0)
    return inputsOf(evidence).length > 0 && gotFirstInputs(evidence, output, RESULT_SHARE)
  return [...inputTopics(evidence)].every((topic) =>
    own.some(({ from, to }) => to === name && (from === topic || isStore(from))),
  )
}

function usesOf(evidence: ApplicationEvidence, output: Output): Use[] {
  const { plan } = evidence
  const stores = (plan.stores ?? []).filter(
    ({ table }) => output.kind !== 'topic' && table?.name === output.name,
  )
  const isOwed = ({ hops }: Input): boolean =>
    hops.some(({ pairing }) => stores.some(({ name }) => pairing.targets.includes(name)))
  if (inputsOf(evidence).length === 0) return []
  // The entries of one key share their list of inputs, which may be most of the run.
  const written = entriesOf(evidence, output)
  const lists = listsOf(written).filter((inputs) => !inputs.some(isOwed))
  return [...new Set(lists.flat().map(({ source }) => source))].map((source) => {
    const isOwn = (input: Input): boolean => input.source === source
    const own = new Map(lists.map((inputs) => [inputs, inputs.filter(isOwn)]))
    const entries = written
      .map((each) => ({ ...each, inputs: own.get(each.inputs) ?? [] }))
      .filter(({ inputs }) => inputs.length > 0)
    const named = new Set(listsOf(entries).flat())
    return { output, source, entries, named, inputs: inputsOf(evidence).filter(isOwn) }
  })
}

function listsOf(entries: readonly Entry[]): Entry['inputs'][] {
  return [...new Set(entries.map(({ inputs }) => inputs))]
}

/** An input that the application refuses in any case is owed no result, so its id is enough. */
function withRefusals(evidence: ApplicationEvidence, use: Use, found: Decision): Decision {
  const { plan, history, isInferred } = evidence
  // A file that expects only topics has said with `to` and `where` what each input is owed.
  const isOpen = isInferred || (plan.stores ?? plan.totals ?? plan.databases) !== undefined
  if (!isOpen || found.role === 'result' || found.role === 'retry') return found
  const hasResults = use.inputs.some(({ hops, results }) => hops[0] ?? results[0])
  const failures = disturbancesOf(history).filter(failsCalls)
  const refusals = refusalsAmong(
    use.entries.filter(
      ({ holds, isGone }) => !isGone && (holds !== 'whole' || found.role !== 'dead-letters'),
    ),
    use.inputs,
    (input) => (hasResults ? hasOtherResult(use, input) : !use.named.has(input)),
    {
      firstMs: firstFaultMs(history),
      explains: ({ atMs }) => within(failures, atMs, atMs).length > 0,
    },
  )
  if (refusals.length === 0 || found.role === 'dead-letters') return { ...found, refusals }
  // No declaration says this, so `--save` must leave the role open.
  return {
    role: 'unknown',
    evidence: 'it names inputs that are refused for their content',
    refusals,
  }
}

function decision(evidence: ApplicationEvidence, use: Use): Decision {
  const { output, entries, named } = use
  const expected = asExpected(evidence, use)
  if (expected) return expected
  const some = plural(Math.min(named.size, entries.length), 'input')
  const isRead =
    output.kind === 'topic' && evidence.history.reads.some((it) => it.topic === output.name)
  const retry = isRead ? asRetry(evidence, use) : undefined
  // Some inputs are put off without any fault, and have their result only afterwards.
  const isPutOff =
    retry?.role === 'retry' &&
    !retry.mayBeLetters &&
    2 * named.size < use.inputs.length &&
    entries.every(({ holds }) => holds === 'whole')
  if (!isPutOff && accompaniesResults(evidence, use)) return ACCOMPANYING
  const present = new Set(listsOf(entries.filter(({ isGone }) => !isGone)).flat())
  if (present.size < named.size) return { role: 'retry', evidence: 'inputs leave it again' }
  if (retry) return retry
  if (entries.some(({ holds }) => holds === 'whole'))
    return { role: 'dead-letters', evidence: `it holds enough of ${some} to repeat the work` }
  if (isBranch(evidence, use))
    return {
      role: evidence.isInferred ? 'result' : 'unknown',
      evidence: 'it gets some inputs in the place of another result, also without a fault',
    }
  return 2 * entries.filter(({ holds }) => holds === 'part').length > entries.length
    ? { role: 'unknown', evidence: `it holds more than the id of ${some}, but not each field` }
    : { role: 'notice', evidence: `it holds only the id of ${some}` }
}

/** For a topic in the `to` of an expectation. Of an inferred `to`, only what was used before the faults is sure. */
function asExpected(evidence: ApplicationEvidence, use: Use): Decision | undefined {
  const { output, source, entries, inputs } = use
  const targets = deliveriesOf(evidence)
    .flatMap(({ from, to }) => (from === source && output.kind === 'topic' ? [[to].flat()] : []))
    .find((each) => each.includes(output.name))
  if (targets === undefined) return undefined
  const [main = ''] = targets
  const result: Decision = { role: 'result', evidence: 'it is checked against the inputs' }
  if (evidence.isInferred) {
    const faultMs = firstFaultMs(evidence.history)
    const hasOther = evidence.history.sends.all.some(
      ({ topic, atMs }) => atMs < faultMs && topic !== output.name && targets.includes(topic),
    )
    return hasOther && entries.every(({ atMs }) => atMs >= faultMs) ? undefined : result
  }
  // Beside a main output that gets records, a topic with further fields may be a second result.
  const hasMain = inputs.some(({ results }) => results.includes(main))
  const isCopy = ({ holds, text, inputs: [input] }: Entry): boolean =>
    hasMain ? wrapsValue(text.value, input?.text?.value) : holds === 'whole'
  return main !== output.name && (isStore(main) || entries.every(isCopy))
    ? { role: 'dead-letters', evidence: `expect allows it in the place of ${main}` }
    : result
}

function hasOtherResult({ output }: Use, { results }: Input): boolean {
  return results.some((each) => output.kind !== 'topic' || each !== output.name)
}

/** A copy for an audit holds its input too, but nobody would look there for work that has failed. */
function accompaniesResults({ history }: ApplicationEvidence, use: Use): boolean {
  const { entries, inputs, named } = use
  const isDone = (input: Input): boolean => hasOtherResult(use, input)
  const shareOf = (some: readonly Input[]): number =>
    Math.min(entries.length, some.filter((each) => named.has(each)).length) / some.length
  const faultMs = firstFaultMs(history)
  const early = inputs.filter(({ isEarly }) => isEarly)
  if (!inputs.some(isDone)) {
    const first = entries.filter(
      (it) => it.atMs < faultMs || it.inputs.every(({ isEarly }) => isEarly),
    )
    return early[0]
      ? Math.min(shareOf(early), first.length / early.length) >= RESULT_SHARE
      : shareOf(inputs) >= RESULT_SHARE
  }
  // An input whose row came only after the first fault may have met that fault.
  const settled = early.filter(
    ({ hops }) =>
      hops.length === 0 ||
      hops.some(({ match }) =>
        match.outputs.some(({ topic, record }) => !isStore(topic) || record.timestamp < faultMs),
      ),
  )
  return (
    shareOf(inputs.filter(isDone)) > 0.5 ||
    entries.some((each) => each.atMs < faultMs && each.inputs.every(isDone)) ||
    // A slow job begins with the first inputs.
    (use.output.kind !== 'topic' && [...named].every(isDone) && shareOf(settled) > 0)
  )
}

/** For a topic that the application reads itself. It may also read its dead letters, only to log them. */
function asRetry(evidence: ApplicationEvidence, use: Use): Decision | undefined {
  const { output, source, entries, named } = use
  const retry: Decision = { role: 'retry', evidence: 'the application takes inputs from it again' }
  const isRetried = ({ inputs: [input, other], atMs }: Entry): boolean => {
    if (!input?.located || other) return false
    const { offset } = input.located.record
    const fetches = evidence.history.readsOf(input.located)?.fetches ?? []
    return (
      fetches.filter(({ from, to }) => from <= offset && offset < to).length === 1 &&
      input.hops.some(
        ({ pairing, match }) =>
          (match.outputs[0]?.record.absentMs ?? outputAttempts(pairing, match)[0]?.send.atMs ?? 0) >
          atMs,
      )
    )
  }
  if (inputTopics(evidence).has(output.name) || entries.some(isRetried)) return retry
  // No traffic tells a listener that logs from a retry that always fails. The content must still be that of a letter.
  if (suggestsDeadLetters(output.name, source)) return undefined
  return [...named].some((each) => hasOtherResult(use, each) || each.hops.length === 0)
    ? { ...retry, mayBeLetters: true }
    : {
        role: 'unknown',
        evidence: 'the application reads it, and no input has got a result from it',
      }
}

/** Whether an input has gone there without a fault, while the application was giving others their usual result. */
function isBranch(evidence: ApplicationEvidence, use: Use): boolean {
  const { inputs, named, entries } = use
  const isDone = (input: Input | undefined): boolean => !!input && hasOtherResult(use, input)
  const faultMs = firstFaultMs(evidence.history)
  if (entries.some((it) => it.atMs < faultMs && it.inputs.some(({ hops }) => hops[0]))) return true
  const hops = inputs.flatMap((each, at) =>
    named.has(each) && !isDone(each) && isDone(inputs[at - 1]) && isDone(inputs[at + 1])
      ? each.hops
      : [],
  )
  return [...new Set(hops.map(({ pairing }) => pairing))].some((pairing) => {
    const exposure = exposureOf(evidence, pairing)
    return hops.some((each) => each.pairing === pairing && !exposure.has(each.match))
  })
}
