// Joins the two sources of a command's tests. Programs that give `--junit` read the XML's names, so a failed test of
// the XML keeps its name, and only takes its span from the runner.
import type { RunTest, XmlName } from './run-test.ts'

/** With more failed tests of one name, none of them is joined, since each would be compared with all. */
const NAMESAKES_MAX = 500
/** Some writers leave out the parameters of a Java method. */
const PARAMETERS = /(?<=\w)\([\w, ]*\)$/
/** The class that node:test gives to every test. */
const NODE_CLASS = 'test'
/** vitest gives a file as the class, and Go a package. */
const PATH = /\/|\.[cm]?[jt]sx?$/

/** A failed test of the runner. */
interface Candidate {
  readonly test: RunTest
  /** Its name, and its alias. */
  readonly names: readonly string[]
  readonly parts: readonly string[]
  readonly words: ReadonlySet<string>
}

/** The failed tests come first. A failure that is not the same single test in both sources stays as it is. */
export function withReportedSpans(
  failedInXml: readonly RunTest[],
  reported: readonly RunTest[],
): RunTest[] {
  const failed = reported.filter(({ result }) => result === 'failed').map(candidateOf)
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

function candidateOf(test: RunTest): Candidate {
  const names = test.alias === undefined ? [test.name] : [test.name, test.alias]
  return { test, names, parts: names.flatMap(partsOf), words: new Set(names.flatMap(wordsOf)) }
}

/** Each test under its whole names, and under those names without each further suite. */
function byEnding(
  candidates: readonly Candidate[],
  spelled: (name: string) => string,
): Map<string, Candidate[]> {
  const found = new Map<string, Candidate[]>()
  for (const candidate of candidates) {
    const endings = candidate.names.flatMap((name) =>
      partsOf(spelled(name)).map((_, at, parts) => parts.slice(at).join(' ')),
    )
    for (const ending of new Set(endings)) {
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
  const isOfClass = ({ parts, words }: Candidate): boolean => {
    if (hasNoClass) return true
    if (!PATH.test(className)) return words.has(simpleName)
    // The two paths may be relative to different folders.
    return parts.some((it) => it.endsWith(`/${className}`) || className.endsWith(`/${it}`))
  }
  const choices = [
    namesakes.filter(({ parts }) => parts.includes(className)),
    namesakes.filter(isOfClass),
  ]
  return choices.find((candidates) => candidates.length === 1)?.[0]?.test
}
