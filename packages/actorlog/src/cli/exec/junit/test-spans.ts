// Decides within which time each test of JUnit XML files has run.
//
// Few tools say when a test began. So a suite gets the narrowest time that its file proves. A test then lies after the
// durations of the tests before it, and before the durations of the tests after it. The time of hooks and imports is in
// no test's duration, and widens every span.
import type { TraceTest } from '@actorlog/console'
import type { TimeSpan } from '@actorlog/console/history-filter'
import { sum } from '../../../library/facts/fact.ts'
import { isSuite, type JunitCase, type JunitReport, type JunitSuite } from './junit-xml.ts'

/** For rounded times, and for the coarse clock of a file system. */
export const CLOCK_ERROR_MS = 15
/** How long a runner takes to write its file. */
const WRITING_MS = 500
/** Maven learns of a test's start and of a class's end from another process, and so some time later. */
const SUREFIRE_DELAY_MS = { start: 100, end: 1_000 }
/** If the durations fill less of a suite's time, the rest may as well hide tests that ran together. */
const FILLED_SHARE_MIN = 2 / 3

const CAVEATS = {
  order:
    'the XML gives only order and durations, so a test that was shuffled or ran in parallel may lie outside it',
  suite: "the XML gives only the suite's time",
  run: 'the XML does not say when the suite ran',
  overlap: 'the times of tests overlap',
  rerun: 'tests were run again, and the XML does not say when',
}

/** A report, and when its file was written. */
export interface JunitFile extends JunitReport {
  readonly writtenAt: number
}

type Placement = Pick<TraceTest, 'span' | 'caveat'>
type JunitNode = JunitSuite | JunitCase

interface PlacedTest extends TraceTest {
  readonly suiteSpan: TimeSpan
  /** By how much its span may begin too late. */
  readonly delayMs: number
}

interface FileFacts {
  readonly file: JunitFile
  /** From the start of the command until the file was written. */
  readonly bounds: TimeSpan
  readonly hasSuiteStarts: boolean
}

/** In the order of the files. `startedAt` is when the command began. */
export function testsOf(files: readonly JunitFile[], startedAt: number): TraceTest[] {
  const tests = files.flatMap((file) => {
    const bounds = { from: startedAt, to: Math.max(startedAt, file.writtenAt) }
    const facts = { file, bounds, hasSuiteStarts: hasSuiteStarts(file, bounds) }
    return testsIn(file.root, { span: bounds, caveat: CAVEATS.run }, facts)
  })
  const overlapping = overlappingTests(tests)
  return tests.map((test) => {
    const { name, result, durationMs, suiteSpan, delayMs } = test
    const { span, caveat } =
      test.caveat === undefined && overlapping.has(test)
        ? { span: suiteSpan, caveat: CAVEATS.overlap }
        : test
    const from = Math.max(startedAt, Math.floor(span.from - delayMs))
    return {
      name,
      result,
      durationMs,
      span: { from, to: Math.ceil(span.to + CLOCK_ERROR_MS) },
      caveat,
    }
  })
}

function testsIn(suite: JunitSuite, outer: Placement, facts: FileFacts): PlacedTest[] {
  // Surefire then gives the suite the time of its last round alone.
  const hasReruns = suite.children.some((it) => !isSuite(it) && it.wasRerun)
  const whole = hasReruns
    ? { span: facts.bounds, caveat: CAVEATS.rerun }
    : suitePlacement(suite, outer, facts)
  const placements = hasReruns ? undefined : childPlacements(suite, whole, facts)
  return suite.children.flatMap((child) => {
    const placement = placements?.get(child) ?? whole
    if (isSuite(child)) return testsIn(child, placement, facts)
    const { result, durationMs } = child
    return {
      ...{ name: fullName(child), result, durationMs, suiteSpan: whole.span },
      ...(ownPlacement(child, facts) ?? placement),
      delayMs: facts.file.writer === 'surefire' ? SUREFIRE_DELAY_MS.start : CLOCK_ERROR_MS,
    }
  })
}

/** The start of a test that was run again is that of only one attempt. */
function ownPlacement(test: JunitCase, { bounds }: FileFacts): Placement | undefined {
  const span = test.wasRerun ? undefined : statedSpan(test, bounds)
  return span && { span, caveat: undefined }
}

function suitePlacement(suite: JunitSuite, outer: Placement, facts: FileFacts): Placement {
  const { file, bounds } = facts
  const stated = facts.hasSuiteStarts ? statedSpan(suite, bounds) : undefined
  if (stated !== undefined) return { span: stated, caveat: CAVEATS.suite }
  if (file.writer !== 'surefire' || suite.durationMs === undefined) return outer
  // Surefire writes the file of a class when the class ends.
  const lengthMs = Math.max(suite.durationMs, durationsOf(suite.children)) + SUREFIRE_DELAY_MS.end
  const from = Math.max(bounds.from, bounds.to - lengthMs)
  return { span: { from, to: bounds.to }, caveat: CAVEATS.suite }
}

/** A child without an entry may have run at any time of the suite. */
function childPlacements(
  suite: JunitSuite,
  { span }: Placement,
  { file }: FileFacts,
): Map<JunitNode, Placement> | undefined {
  // gotestsum lists the failed tests first. Runners list files by their names, or by their ends.
  if (file.writer === 'go' || (suite === file.root && suite.children.every(isSuite)))
    return undefined
  // Surefire 3.2 mixes the tests of classes that run at the same time.
  const classes = new Set(suite.children.map((it) => !isSuite(it) && it.className))
  if (file.writer === 'surefire' && classes.size > 1) return undefined
  const children = withoutHooks(suite.children)
  const suiteMs = Math.min(suite.durationMs ?? Number.POSITIVE_INFINITY, span.to - span.from)
  const totalMs = durationsOf(children)
  if (totalMs > suiteMs + CLOCK_ERROR_MS)
    return new Map(children.map((it) => [it, { span, caveat: CAVEATS.overlap }]))
  if (totalMs < FILLED_SHARE_MIN * suiteMs) return undefined
  const restMs = Math.max(0, span.to - span.from - totalMs)
  let from = span.from
  return new Map(
    children.map((child) => {
      const own = { from, to: from + (child.durationMs ?? 0) + restMs }
      from += child.durationMs ?? 0
      return [child, { span: own, caveat: CAVEATS.order }]
    }),
  )
}

/**
 * A failed hook may be listed after all tests, whenever it ran. vitest gives it the name of its `describe` or its file,
 * and jest-junit gives it no duration.
 */
function withoutHooks(children: readonly JunitNode[]): JunitNode[] {
  const groups = new Set(
    children.flatMap(({ name }) => [...name.matchAll(/ > /g)].map((it) => name.slice(0, it.index))),
  )
  const isFile = (node: JunitNode): boolean =>
    node === children.at(-1) &&
    children.length > 1 &&
    children.every((it) => !isSuite(it) && it.className === node.name)
  const last = children.findLastIndex(
    (it) => isSuite(it) || it.result !== 'failed' || it.durationMs,
  )
  return children.slice(0, last + 1).filter((it) => !groups.has(it.name) && !isFile(it))
}

/** vitest and old versions of gotestsum give each suite the time at which the file is written. */
function hasSuiteStarts({ root, isWholeRun }: JunitFile, bounds: TimeSpan): boolean {
  if (!isWholeRun) return true
  const stamped = root.children.filter((it) => it.timestamp !== undefined)
  return stamped.some((it) => (startOf(it, bounds)?.to ?? bounds.to) < bounds.to - WRITING_MS)
}

/** Undefined unless the node has a start and a duration that fit into the bounds. */
function statedSpan(node: JunitNode, bounds: TimeSpan): TimeSpan | undefined {
  const start = startOf(node, bounds)
  if (start === undefined || node.durationMs === undefined) return undefined
  return {
    from: Math.max(bounds.from, start.from),
    to: Math.min(bounds.to, start.to + node.durationMs),
  }
}

/** A time without a zone is UTC for Jest and Gradle 8, and local for pytest 7. The bounds decide. */
function startOf({ timestamp, durationMs = 0 }: JunitNode, bounds: TimeSpan): TimeSpan | undefined {
  const [text, fraction = '', zone] =
    /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.(\d+))?(Z|[+-]\d\d:?\d\d)?$/.exec(timestamp ?? '') ?? []
  if (text === undefined) return undefined
  const precisionMs = 1_000 / 10 ** fraction.length
  const starts = (zone === undefined ? [`${text}Z`, text] : [text])
    .map(Date.parse)
    .filter((at) => at + precisionMs >= bounds.from - CLOCK_ERROR_MS)
    .filter((at) => at + durationMs <= bounds.to + CLOCK_ERROR_MS)
  if (starts.length === 0) return undefined
  return { from: Math.min(...starts), to: Math.max(...starts) + precisionMs }
}

function overlappingTests(tests: readonly PlacedTest[]): Set<PlacedTest> {
  const ran = tests
    .filter((it) => it.result !== 'skipped')
    .sort((a, b) => a.span.from - b.span.from)
  const overlapping = new Set<PlacedTest>()
  let lastToEnd: PlacedTest | undefined
  for (const test of ran) {
    if (lastToEnd !== undefined && test.span.from < lastToEnd.span.to - test.delayMs)
      overlapping.add(test).add(lastToEnd)
    if (lastToEnd === undefined || test.span.to > lastToEnd.span.to) lastToEnd = test
  }
  return overlapping
}

function durationsOf(nodes: readonly JunitNode[]): number {
  return sum(nodes, (it) => it.durationMs ?? 0)
}

/** Jest repeats the name as the class, and Surefire gives a failed hook no name. */
function fullName({ className, name }: JunitCase): string {
  return [...new Set([className.trim(), name.trim()])].filter(Boolean).join(' > ') || '(no name)'
}
