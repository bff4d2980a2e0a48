// Decides which attempts are listed as tests, with which spans, and which other tests ran in each span.
import type { TimeSpan } from '@actorlog/console/history-filter'
import type { Attempt } from './attempts.ts'
import { byResult, type RunTest } from './run-test.ts'

const OVERLAPS_MAX = 10
/** So many tests are compared with all others, the failed tests first. */
const COMPARED_MAX = 500
/** Times are rounded, so a test may seem to begin this long before the end of the test before it. */
const ROUNDING_MS = 1
/** A time that lies further outside the command's time is from another clock, or in another unit. */
const CLOCK_ERROR_MS = 1_000

const CAVEATS = {
  clock: "the runner's times lie outside the time of the command",
  unfinished: 'the runner has reported neither its end nor its result',
  begin: 'the runner does not say whether the test began before its turn',
  overlap: 'tests ran at the same time',
  uncompared: 'there are too many tests to look for overlaps',
}

interface Placed {
  readonly attempt: Attempt
  readonly span: TimeSpan
  readonly caveat: string | undefined
}

/** The failed tests come first. `run` is the time of the command. */
export function reportedTests(attempts: ReadonlySet<Attempt>, run: TimeSpan): RunTest[] {
  const explained = explainedByInnerTests(attempts)
  const placed = [...attempts].filter((it) => !explained.has(it)).map((it) => place(it, run))
  const ran = placed.filter(hasRun).sort((a, b) => a.span.from - b.span.from)
  const listed = placed
    .filter(({ attempt }) => !attempt.wasRetried)
    .map(({ attempt }) => {
      // The events that matter are those of the attempt that has failed.
      const isFlaky = attempt.earlier !== undefined && attempt.result === 'passed'
      const shown = place((isFlaky && attempt.earlier) || attempt, run)
      return { shown, test: fromEarliest(testOf(shown, isFlaky), shown.attempt, run) }
    })
    .sort((a, b) => byResult(a.test, b.test) || a.shown.span.from - b.shown.span.from)
  return listed.map(({ shown, test }, rank) => {
    if (test.result === 'skipped') return test
    if (rank >= COMPARED_MAX) return { ...test, caveat: test.caveat ?? CAVEATS.uncompared }
    const others = ran.filter((it) => overlaps(it, shown))
    return {
      ...test,
      caveat: test.caveat ?? (others.length > 0 ? CAVEATS.overlap : undefined),
      overlapping: others.slice(0, OVERLAPS_MAX).map((it) => it.attempt.name),
      overlappingCount: others.length,
    }
  })
}

/** A test fails with its subtest, and a kill leaves the outer tests without an end. The innermost says more. */
function explainedByInnerTests(attempts: ReadonlySet<Attempt>): Set<Attempt> {
  const explained = new Set<Attempt>()
  for (const { result, parent } of attempts) {
    if (result !== 'failed' && result !== undefined) continue
    for (let outer = parent; outer !== undefined; outer = outer.parent)
      if (outer.result === result && !outer.isSuite) explained.add(outer)
  }
  return explained
}

function place(attempt: Attempt, run: TimeSpan): Placed {
  let ended: Attempt | undefined = attempt
  while (ended !== undefined && ended.to === undefined) ended = ended.parent
  const [from, to] = [Math.floor(attempt.from), Math.ceil(ended?.to ?? run.to)]
  if (from < run.from - CLOCK_ERROR_MS || to > run.to + CLOCK_ERROR_MS || to < from)
    return { attempt, span: run, caveat: CAVEATS.clock }
  return { attempt, span: { from, to }, caveat: ended === attempt ? undefined : CAVEATS.unfinished }
}

/** A test may skip itself after it has done some work. */
function hasRun({ attempt, span }: Placed): boolean {
  return !attempt.isSuite && (attempt.result !== 'skipped' || span.to - span.from > ROUNDING_MS)
}

function testOf({ attempt, span, caveat }: Placed, isFlaky: boolean): RunTest {
  const { name, alias, result } = attempt
  return {
    name,
    result: isFlaky ? 'flaky' : (result ?? 'failed'),
    durationMs: caveat === undefined ? span.to - span.from : undefined,
    span,
    caveat,
    ...(result !== 'passed' && alias && { alias }),
    ...(result === undefined && { isUnfinished: true }),
  }
}

/** Only the test's own span grows. Otherwise all tests of a file would seem to have run at the same time. */
function fromEarliest(test: RunTest, { earliest }: Attempt, run: TimeSpan): RunTest {
  if (earliest === undefined) return test
  const from = Math.max(Math.floor(earliest), run.from)
  if (from >= test.span.from) return test
  return { ...test, span: { ...test.span, from }, caveat: CAVEATS.begin }
}

/** What contains a test is no other test. */
function overlaps(other: Placed, { attempt, span }: Placed): boolean {
  if (other.span.from >= span.to - ROUNDING_MS || other.span.to <= span.from + ROUNDING_MS)
    return false
  for (let own: Attempt | undefined = attempt; own !== undefined; own = own.parent)
    if (own === other.attempt) return false
  return true
}
