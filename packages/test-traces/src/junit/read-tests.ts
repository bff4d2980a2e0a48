// Finds and reads the files that `exec --junit` names.
import { isUtf8 } from 'node:buffer'
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { relative, sep } from 'node:path'
import type { TimeSpan } from '@actorlog/console/history-filter'
import type { Warn } from '@actorlog/user-io'
import { wholeAsUtf8 } from '@actorlog/user-io/input'
import { count, someOf } from '@actorlog/user-io/text'
import { type FileSystemAdapter, globSync } from 'tinyglobby'
import { byResult, type RunTest, TESTS_MAX } from '../spans/run-test.ts'
import { type JunitReport, parseJunit } from './junit-xml.ts'
import { testsOf } from './test-spans.ts'

const FILE_BYTES_MAX = 64 * 1024 * 1024
const FILES_MAX = 10_000
const VISITS_MAX = 8
/** For the coarse clock of a file system. */
const CLOCK_ERROR_MS = 15
const DECLARES_LATIN_1 = /^<\?xml[^>]*encoding=["'](ISO-8859-1|windows-1252)["']/i

/** The failed tests come first. It never throws, and warns of every file that it leaves out. */
export function readTests(given: readonly string[], run: TimeSpan, warn: Warn): RunTest[] {
  const files: JunitReport[] = []
  const leftOut = new Map<string, string[]>()
  let caseCount = 0
  for (const path of new Set(given.flatMap((word) => pathsOf(word, warn)))) {
    try {
      if (files.length >= FILES_MAX) throw new Error(`the limit is ${count(FILES_MAX)} files`)
      const file = readFile(path, run.from, TESTS_MAX - caseCount)
      caseCount += file.cases.length
      files.push(file)
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error)
      const paths = leftOut.get(why) ?? []
      paths.push(relative('', path))
      leftOut.set(why, paths)
    }
  }
  for (const [why, paths] of leftOut) warn(`--junit leaves out ${someOf(paths)}: ${why}`)
  return files.flatMap((file) => testsOf(file, run)).sort(byResult)
}

/** A word is a pattern only if nothing has that name. */
function pathsOf(word: string, warn: Warn): string[] {
  let hasSkipped = false
  const options = {
    absolute: true,
    dot: true,
    ignore: ['**/node_modules/**', '**/.git/**'],
    fs: boundedWalk(() => {
      hasSkipped = true
    }),
  }
  const isXml = (path: string): boolean => /\.xml$/i.test(path)
  try {
    const stats = statSync(word, { throwIfNoEntry: false })
    if (stats !== undefined && !stats.isDirectory()) return [realpathSync(word)]
    const pattern = word.replaceAll(sep, '/')
    // Parentheses may be a group of the pattern, or part of a folder's name.
    const patterns = new Set([pattern, pattern.replace(/(?<!\\)[()]/g, '\\$&')])
    const found = stats
      ? globSync('**', { ...options, cwd: word })
      : [...patterns].flatMap((it) => globSync(it, options))
    const paths = found.filter(isXml).map((it) => realpathSync(it))
    if (hasSkipped)
      warn(`--junit has not followed every link at ${word}, since many lead to one folder`)
    if (paths.length === 0)
      warn(`--junit found no XML file at ${word}; has the command written it?`)
    return paths.sort()
  } catch (error) {
    warn(`--junit cannot search ${word}: ${error}`)
    return []
  }
}

/** Folders that link to each other have countless paths, and the library stops only at a link to an ancestor. */
function boundedWalk(onSkip: () => void): FileSystemAdapter {
  const visits = new Map<string, number>()
  const bounded = new Proxy(readdirSync, {
    apply(read, _, [path, options]) {
      const real = realpathSync(path)
      const before = visits.get(real) ?? 0
      visits.set(real, before + 1)
      if (before < VISITS_MAX) return read(path, options)
      onSkip()
      return []
    },
  })
  return { readdirSync: bounded }
}

function readFile(path: string, startedAt: number, casesMax: number): JunitReport {
  const stats = statSync(path)
  if (!stats.isFile()) throw new Error('it is not a file')
  if (stats.mtimeMs < startedAt - CLOCK_ERROR_MS) throw new Error('an earlier run wrote it')
  if (stats.size > FILE_BYTES_MAX)
    throw new Error(`it has more than ${FILE_BYTES_MAX / 2 ** 20} MiB`)
  const bytes = wholeAsUtf8(readFileSync(path), 'the file')
  const isLatin1 = !isUtf8(bytes) && DECLARES_LATIN_1.test(bytes.toString('latin1', 0, 100))
  return parseJunit(bytes, isLatin1 ? 'latin1' : 'utf8', casesMax)
}
