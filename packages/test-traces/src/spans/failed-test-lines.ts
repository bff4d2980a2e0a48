// The facts and events of the failed tests, as `exec` prints them.

import {
  factLines,
  incompleteLines,
  type Outcome,
  rankOf,
  sum,
  sumOfOutcomes,
  type TimedFact,
} from '@actorlog/cluster-history/facts'
import {
  historyLines,
  namesOf,
  namesOfFact,
  type ShownHistory,
} from '@actorlog/cluster-history/history'
import { isWithin, type TimeSpan } from '@actorlog/console/history-filter'
import { secondsAfter } from '@actorlog/console/seconds'
import { factsOfSpan } from '@actorlog/console/trace-choices'
import { plural, printable, someOf } from '@actorlog/user-io/text'
import type { RunTest } from './run-test.ts'

const PARTS_MAX = 5
const NAMES_MAX = 10
/** For each failed test. The trace has more. */
const OVERLAPS_MAX = 5
/** Of the history, over all parts. A part may be a whole suite, whose last lines are of tests that passed. */
const LINES_MAX = 500
const RELATED = 'and is about a topic or a client of that time:'

/** Failed tests whose spans overlap, and which therefore share their lines. */
interface Part extends TimeSpan {
  readonly tests: RunTest[]
  to: number
}

/** What is cut by the tests. */
interface Run {
  /** With all facts. Undefined: the caller prints them uncut. */
  readonly outcome: Outcome | undefined
  readonly history: ShownHistory
  readonly showsEvents: boolean
}

export function failedTestLines(failed: readonly RunTest[], run: Run): string[] {
  const { outcome, history } = run
  // The wide span of such a test would make one part of all.
  const onlyInXml = failed.filter((it) => it.isOnlyInXml).map((it) => printable(it.name))
  const all = partsOf(failed.filter((it) => !it.isOnlyInXml))
  const parts = all.slice(0, PARTS_MAX)
  const laterTests = sum(all.slice(PARTS_MAX), (it) => it.tests.length)
  const facts = factsOfParts(parts, outcome?.facts ?? [], history)
  const shown = new Set(facts.flatMap(({ own, earlier, later }) => [...own, ...earlier, ...later]))
  const otherFacts = outcome?.facts.filter((fact) => !shown.has(fact)) ?? []
  // A test that only waits has no event to relate a fact to, as when a shared consumer has begun at the end.
  const isUnexplained = onlyInXml.length > 0 || facts.some(({ own }) => own.length === 0)
  const linesOf = (heading: string, chosen: readonly TimedFact[] = []): string[] =>
    outcome ? firstFactLines(outcome, heading, chosen) : []
  return [
    ...parts.flatMap((part, at) => [
      ...headingOf(part, history.startedAt),
      ...linesOf('the brokers saw this in that time:', facts[at]?.own),
      ...linesOf(`this happened earlier, ${RELATED}`, facts[at]?.earlier),
      ...linesOf(`this last happened later, ${RELATED}`, facts[at]?.later),
      ...(run.showsEvents ? eventsOf(part, history, Math.floor(LINES_MAX / parts.length)) : []),
    ]),
    ...(laterTests > 0 ? [`and ${plural(laterTests, 'more failed test')}`] : []),
    ...(onlyInXml.length > 0
      ? [`the XML also has as failed, without a time: ${someOf(onlyInXml)}`]
      : []),
    ...(isUnexplained ? linesOf('the brokers saw this at other times:', otherFacts) : []),
    ...(otherFacts.length > 0 && !isUnexplained
      ? [`${plural(otherFacts.length, 'fact')} last happened at other times; --all-facts shows all`]
      : []),
    ...(outcome ? incompleteLines(outcome) : []),
  ]
}

function partsOf(failed: readonly RunTest[]): Part[] {
  const parts: Part[] = []
  for (const test of failed.toSorted((a, b) => a.span.from - b.span.from)) {
    const last = parts.at(-1)
    if (last === undefined || test.span.from > last.to) parts.push({ ...test.span, tests: [test] })
    else {
      last.tests.push(test)
      last.to = Math.max(last.to, test.span.to)
    }
  }
  return parts
}

function headingOf({ tests, from, to }: Part, startedAt: number): string[] {
  const caveats = [...new Set(tests.flatMap((it) => it.caveat ?? []))]
  const seconds = `the seconds ${secondsAfter(startedAt, from)} to ${secondsAfter(startedAt, to)}`
  return [
    ...tests.slice(0, NAMES_MAX).flatMap(namingLines),
    ...(tests.length > NAMES_MAX
      ? [`failed: ${plural(tests.length - NAMES_MAX, 'more test')}`]
      : []),
    caveats.length === 0
      ? `that was in ${seconds}`
      : `that was within ${seconds}, which may include other tests: ${caveats.join('; ')}`,
  ]
}

function namingLines(test: RunTest): string[] {
  const { name, isUnfinished, overlapping = [], overlappingCount = 0 } = test
  const named = overlapping.slice(0, OVERLAPS_MAX)
  const rest = overlappingCount - named.length
  return [
    `${isUnfinished ? 'did not end' : 'failed'}: ${printable(name)}`,
    ...named.map((other) => `  at the same time: ${printable(other)}`),
    ...(rest > 0 ? [`  at the same time: ${plural(rest, 'more test')}`] : []),
  ]
}

function factsOfParts(
  parts: readonly Part[],
  facts: readonly TimedFact[],
  { events }: ShownHistory,
): Record<'own' | 'earlier' | 'later', TimedFact[]>[] {
  const namedEvents = events.map((it) => ({ ...it, ...namesOf(it) }))
  const namedFacts = facts.map((fact) => ({
    ...fact,
    ...namesOfFact(fact),
    rank: rankOf(fact),
    fact,
  }))
  const bare = (chosen: readonly { fact: TimedFact }[]): TimedFact[] => chosen.map((it) => it.fact)
  return parts.map((part) => {
    const { own, earlier, later } = factsOfSpan(namedFacts, namedEvents, part)
    return { own: bare(own), earlier: bare(earlier), later: bare(later) }
  })
}

function firstFactLines(outcome: Outcome, heading: string, facts: readonly TimedFact[]): string[] {
  const first = sumOfOutcomes(
    [{ ...outcome, facts, factsOmitted: 0, incomplete: undefined }],
    'first',
  )
  return factLines(first, heading, '; --all-facts shows all')
}

function eventsOf(span: TimeSpan, history: ShownHistory, lines: number): string[] {
  const events = history.events.filter((it) => isWithin(it, span))
  const isKept = (history.events[0]?.timestamp ?? span.to) < span.from
  const own = { ...history, events, dropped: isKept ? 0 : history.dropped }
  const end = { lines, howToSeeAll: '; --history shows all' }
  const printed = historyLines(own, 'the history of that time', end, span)
  return printed.length > 0
    ? printed
    : ['the history has no event in that time; --history shows all']
}
