// A test of the command, from whichever source.
import type { TraceTest } from '@actorlog/console'
import { TEST_RESULTS } from '../reporters/span-line.ts'

const NAME_LENGTH_MAX = 300
/** Of each source. */
export const TESTS_MAX = 100_000

/** The two parts of a name in JUnit XML. */
export interface XmlName {
  readonly className: string
  readonly name: string
}

/** What the trace gets of a test. */
export interface RunTest extends TraceTest {
  /** Of a failed test of JUnit XML. */
  readonly xmlName?: XmlName
  /** Of a failed test of a runner: its name in JUnit XML. */
  readonly alias?: string
}

/** For sorting: the failed tests come first, and those that have ended before the others. */
export function byResult(a: RunTest, b: RunTest): number {
  const rankOf = ({ result, isUnfinished }: RunTest): number =>
    TEST_RESULTS.indexOf(result) * 2 + (isUnfinished ? 1 : 0)
  return rankOf(a) - rankOf(b)
}

/** A copy, since a slice would keep all of a long text in memory. */
export function shortName(name: string): string {
  const short = name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX)}…` : name
  return Buffer.from(short).toString()
}
