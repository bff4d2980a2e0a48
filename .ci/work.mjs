// The pieces of work of `.ci/run`: a suite, or one group of the test files that a suite stands for.
import { groupsOf } from './test-files.mjs'

/** A suite without a stored time may be long, so it begins early. */
const UNSTORED = { seconds: 900, cpuSeconds: 450 }

/**
 * @typedef {import('./checks.mjs').Suite & import('./times.mjs').Time & { suite: string, pieces: number }} Work
 *
 * @param {readonly import('./checks.mjs').Suite[]} suites
 * @param {ReturnType<typeof import('./test-files.mjs').testRows>} rows
 * @param {import('./times.mjs').Times} times
 * @returns {Work[]}
 */
export function workOf(suites, rows, times) {
  return suites.flatMap((suite) => {
    if (suite.testTier === undefined)
      return [{ ...suite, ...(times.suites[suite.name] ?? UNSTORED), suite: suite.name, pieces: 1 }]
    const inTier = rows.filter(({ tier }) => tier === suite.testTier)
    return groupsOf(inTier, times.files).map((group, at, { length }) => ({
      ...suite,
      ...group,
      suite: suite.name,
      pieces: length,
      name: `${suite.name}, group ${at + 1} of ${length}`,
      command: [...suite.command, '--verbose', '--processes', '1', ...group.files],
    }))
  })
}

/**
 * The time of each suite whose pieces have all passed.
 *
 * @param {readonly Work[]} passed with the times that they took
 * @returns {import('./times.mjs').Times['suites']}
 */
export function passedSuites(passed) {
  const times = {}
  for (const { suite, pieces } of passed) {
    const own = passed.filter((work) => work.suite === suite)
    const total = (field) => Math.round(own.reduce((sum, work) => sum + work[field], 0))
    if (own.length === pieces)
      times[suite] = { seconds: total('seconds'), cpuSeconds: total('cpuSeconds') }
  }
  return times
}
