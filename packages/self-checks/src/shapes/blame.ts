// Whether a violation has the true blame: the program, the output, the kind of damage, the inputs, and the remedy.
import type { ApplicationFinding } from '@actorlog/chaos-run'
import { bugTopicOf } from './model-service.ts'
import type { Damage, Outcome } from './outcome.ts'
import { remedied } from './remedied.ts'
import type { Bug, Shape } from './shape.ts'

type Cause = NonNullable<ApplicationFinding['cause']>

const LOSSES = ['output-missing', 'request-lost', 'committed-unhandled', 'send-abandoned']
const EARLY: readonly Cause[] = [
  'commit-first',
  'answer-first',
  'done-first',
  'not-flushed',
  'lost-in-retry',
]
const IGNORED: readonly Cause[] = ['store-error', 'send-error', 'dropped-in-fault', 'lost-in-retry']

/** The kinds of remedy that mend each bug. */
const REMEDIES: Readonly<Record<Bug, readonly Cause[]>> = {
  early: EARLY,
  'commits-buffered': EARLY,
  'commits-past': EARLY,
  'commits-all': EARLY,
  swallows: IGNORED,
  'swallows-sql-error': IGNORED,
  'logs-id': IGNORED,
  'gives-up': IGNORED,
  'skips-invoice': IGNORED,
  repeats: ['delivered-again', 'fed-twice'],
  'marks-offsets': ['fed-twice', 'delivered-again'],
  'marks-first': ['taken-as-done', 'done-first'],
  'job-first': ['done-first', 'taken-as-done'],
  'skips-unfinished': ['unfinished'],
  'half-transfer': ['not-atomic'],
  'dual-write': ['dual-write', 'not-resent', 'taken-as-done'],
  'marks-before-send': ['not-resent'],
  'reads-by-counter': ['overtaken'],
  'starts-at-end': ['latest', 'never-fetched'],
  'drops-batch': [...EARLY, 'dropped-in-fault'],
  'looks-first': ['delivered-again'],
  'unawaited-letter': IGNORED,
  'never-reconnects': ['diverted', 'stopped'],
  'rejects-topic': [],
  wipes: ['deleted'],
  throws: ['poison-record'],
  hangs: ['stopped'],
  stops: ['stopped'],
}

/** What is wrong with a violation; undefined if it is true. A finding may have no remedy, but no wrong one. */
export function wrongBlame(
  shape: Shape,
  outcome: Outcome,
  finding: ApplicationFinding,
): string | undefined {
  const { check, blame, application, cause = 'unknown' } = finding
  if (blame !== 'application') return `${check} blames the ${blame}`
  if (application !== culpritOf(shape)) return `${check} blames ${application ?? 'no application'}`
  if (check === 'handler-failed')
    return shape.bug === 'throws' ? undefined : `${check}: no handler fails by itself`
  // Workers that commit their own records also commit backwards.
  if (check === 'commit-regressed' && shape.bug === 'commits-past') return undefined
  const wrong =
    check === 'consumer-stalled'
      ? wrongStall(shape, outcome, finding)
      : outcome.stayedDisconnected
        ? wrongDeadLetters(outcome, finding)
        : wrongDamage(outcome, finding)
  if (wrong !== undefined || cause === 'unknown' || mends(shape, finding)) return wrong
  return `${check} has the remedy for ${cause}`
}

/** Whether the remedy of a finding is one for the bug of the shape. */
export function mends(shape: Shape, finding: ApplicationFinding): boolean {
  const [{ bug, retries, onFailure }, { cause }] = [shape, finding]
  // A retry meets the mark of the failed write, and no request tells that from a swallowed error.
  const isRetried = retries > 0 || onFailure === 'retry-topic'
  if (bug === 'marks-first' && isRetried && (cause === 'store-error' || cause === 'lost-in-retry'))
    return remedied(shape, [finding]).bug === 'none'
  return bug !== 'none' && REMEDIES[bug].some((each) => each === cause)
}

/** The damage of the model's count that a finding claims. */
export function damageOf({ damages }: Outcome, finding: ApplicationFinding): Damage | undefined {
  const outputs = finding.table === undefined ? finding.to : [finding.table]
  return damages.find(({ kind, output }) => kind === kindOf(finding) && outputs?.includes(output))
}

/** What is wrong with the damage that a finding claims, whatever has caused it. */
export function wrongDamage(outcome: Outcome, finding: ApplicationFinding): string | undefined {
  const { check, count, record, inputs = [], table, to } = finding
  const damage = damageOf(outcome, finding)
  if (damage === undefined)
    return `${check}: nothing is ${kindOf(finding) ?? 'so'} in ${table ?? to ?? 'any output'}`
  if (count > damage.ids.size) return `${check} counts ${count} of ${damage.ids.size} inputs`
  const intact = [...inputs, ...(record ? [record.label] : [])].find((label) => {
    const name = /"(.*)"/.exec(label)?.[1] ?? label
    return !damage.ids.has(outcome.idsByKey.get(name) ?? name)
  })
  return intact && `${check} names ${intact}, which is not ${damage.kind}`
}

function wrongDeadLetters(
  { deadLetters }: Outcome,
  { check, count }: ApplicationFinding,
): string | undefined {
  return count > deadLetters.size
    ? `${check} counts ${count} of ${deadLetters.size} dead letters`
    : undefined
}

function wrongStall(
  shape: Shape,
  { stoodStill }: Outcome,
  { check, record }: ApplicationFinding,
): string | undefined {
  if (!stoodStill) return `${check}: no process stood still`
  const topic = bugTopicOf(shape)
  return record?.topic === topic ? undefined : `${check} names the topic ${record?.topic}`
}

function kindOf({ check, cause }: ApplicationFinding): Damage['kind'] | undefined {
  if (check === 'total-wrong' && cause === 'not-atomic') return 'wrong-sum'
  if (check === 'total-wrong') return cause === 'delivered-again' ? 'doubled' : 'lost'
  if (check === 'output-duplicated') return 'doubled'
  if (check === 'column-differs') return 'unfinished'
  return LOSSES.includes(check) ? 'lost' : undefined
}

/** The program that has the bug; undefined if there is only one. */
function culpritOf({ layout, output, bug }: Shape): string | undefined {
  if (layout === 'alone') return undefined
  if (bug === 'skips-invoice') return 'billing'
  const isOfRelay = bug === 'marks-before-send' || bug === 'reads-by-counter'
  return output === 'outbox' && !isOfRelay ? 'front' : 'back'
}
