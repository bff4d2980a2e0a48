// Joins the two sources of a command's tests. Programs that give `--junit` read the XML's names, so a failed test of
// the XML keeps its name, and only takes its span from the runner.
import type { RunTest, XmlName } from './run-test.ts'

/** With more failed tests of one name, none of them is joined, since each would be compared with all. */
const NAMESAKES_MAX = 500
/** Some writers leave out the parameters of a Java method. */
const PARAMETERS = /(?<=\w)\([\w, ]*\)$/
/** The class that node:test gives to every test. */
const NODE_CLASS = 'test'

/** A failed test of the runner. */
interface Candidate {
  readonly test: RunTest
  readonly parts: readonly string[]
  readonly words: ReadonlySet<string>
}

/** The failed tests come first. A failure that is not the same single test in both sources stays as it is. */
export function withReportedSpans(
  failedInXml: readonly RunTest[],
  reported: readonly RunTest[],
): RunTest[] {
  const failed = reported
    .filter(({ result }) => result === 'failed')
    .map((test) => ({ test, parts: partsOf(test.name), words: new Set(wordsOf(test.name)) }))
  const exact = byEnding(failed, (name) => name)
  const withoutParameters = byEnding(failed, (name) => name.replace(PARAMETERS, ''))
  const matches = failedInXml.map(({ xmlName }) => {
    if (xmlName === undefined) return undefined
    const name = partsOf(xmlName.name).join(' ')
    return onlyOf(exact.get(name), xmlName) ?? onlyOf(withoutParameters.get(name), xmlName)
  })
  const claims = new Map<RunTest | undefined, number>()
  for (const match of matches) claims.set(match, (claims.get(match) ?? 0) + 1)
  const joined = failedInXml.map((test, at): RunTest => {
    const match = matches[at]
    return match !== undefined && claims.get(match) === 1
      ? { ...match, name: test.name }
      : { ...test, isOnlyInXml: failed.length > 0 }
  })
  return [...joined, ...reported.filter((test) => claims.get(test) !== 1)]
}

/** Each test under its whole name, and under that name without each further suite. */
function byEnding(
  candidates: readonly Candidate[],
  spelled: (name: string) => string,
): Map<string, Candidate[]> {
  const found = new Map<string, Candidate[]>()
  for (const candidate of candidates) {
    const parts = partsOf(spelled(candidate.test.name))
    for (const at of parts.keys()) {
      const ending = parts.slice(at).join(' ')
      const namesakes = found.get(ending) ?? []
      namesakes.push(candidate)
      found.set(ending, namesakes)
    }
  }
  return found
}

/** Writers separate the parts of a name in different ways. */
function partsOf(name: string): string[] {
  return name.split(/ > |::/)
}

function wordsOf(name: string): string[] {
  return name.match(/\w+/g) ?? []
}

/** A test of another class is no match. A runner may give the class without its package. */
function onlyOf(
  namesakes: readonly Candidate[] = [],
  { className, name }: XmlName,
): RunTest | undefined {
  if (namesakes.length > NAMESAKES_MAX) return undefined
  const simpleName = wordsOf(className).at(-1)
  // jest-junit repeats the name as the class.
  const hasNoClass = simpleName === undefined || className === name || className === NODE_CLASS
  const choices = [
    namesakes.filter(({ parts }) => parts.includes(className)),
    hasNoClass ? namesakes : namesakes.filter(({ words }) => words.has(simpleName)),
  ]
  return choices.find((candidates) => candidates.length === 1)?.[0]?.test
}
