// House style that a machine can see. Every message says what to do instead.
import { basename } from 'node:path/posix'
import t from 'tap'
import {
  briefly,
  codeOf,
  namesIn,
  readSource,
  type Source,
  sources,
  workspaces,
} from './repository.ts'
import { TOP_LEVEL } from './tracked-files.ts'

/** Code ends at 100 (the formatter sees to it); prose may run a little further. */
const COLUMNS_MAX = 120

const all = workspaces()
const code = all.flatMap(codeOf)
const pages = [
  ...sources('.github', '.md'),
  ...sources('docs', '.md'),
  ...sources('examples', 'README.md'),
  ...all.flatMap(({ folder }) => sources(folder, '.md')),
  readSource('README.md'),
  readSource('CHANGELOG.md'),
]

/** One rule over many files: `look` names what is wrong, with its line. */
function rule(
  name: string,
  files: readonly Source[],
  look: (source: Source) => readonly string[],
): void {
  t.test(name, async (t) => {
    const faults = files.flatMap((source) => look(source).map((fault) => `${source.path}${fault}`))
    for (const fault of faults) t.fail(fault, briefly())
    if (faults.length === 0) t.pass('so it is')
  })
}

t.test('the top level holds what a newcomer must see, and nothing else', async (t) => {
  const visible = namesIn('').filter((name) => !name.startsWith('.'))
  t.same(visible, TOP_LEVEL, 'put it into a package, or make it a dot file')
})

rule('a file begins by saying what it is for', code, ({ path, lines }) => {
  if (basename(path) === 'index.ts') return [] // Its list of names says it.
  const first = lines[0]?.startsWith('#!') === true ? 1 : 0
  const hasComment = /^\/[/*]/.test(lines[first] ?? '')
  return hasComment ? [] : [':1 begin with a comment: what is the job of this file?']
})

rule('exported names have their sentence', code.filter(isPublished), ({ lines }) =>
  lines.flatMap((line, index) => {
    if (!/^export (abstract )?(class|interface) \w/.test(line)) return []
    const before = lines[index - 1] ?? ''
    return before.endsWith('*/') ? [] : [`:${index + 1} needs /** one or two sentences */`]
  }),
)

rule(`comments end at column ${COLUMNS_MAX}`, code, ({ lines }) =>
  lines.flatMap((line, index) =>
    line.length > COLUMNS_MAX && /^\s*(\/\/|\*|\/\*\*)/.test(line) && !line.includes('://')
      ? [`:${index + 1} has ${line.length} columns: wrap it`]
      : [],
  ),
)

rule('nothing is left for later', code, ({ lines }) =>
  numbered(
    lines,
    new RegExp(`\\b(${['TO', 'FIX', 'X'].join('|')})(DO|ME|XX)\\b(?!\\(#\\d+\\))`),
  ).map(({ line }) => `:${line} finish it, or name an issue in brackets behind the word`),
)

rule('code that is off is gone', code, ({ lines }) =>
  numbered(
    lines,
    /^\s*\/\/\s*(const|let|return|import|export|if \(|for \(|await|\}|this\.)\b.*[;{}()]$/,
  ).map(({ line }) => `:${line} delete it: git remembers`),
)

// appuser is the user in Kafka's images, and kafka is the program in the working folder of kafka-native's.
rule('nothing speaks of one developer’s machine', [...code, ...pages], ({ lines }) =>
  numbered(lines, /(?:^|[\s'"`(=])\/(?:home|Users|root|work)\/(?!appuser\b|kafka')\w/).map(
    ({ line }) => `:${line} a path of one machine: take it from a flag, or say it in words`,
  ),
)

rule('a page has one title', pages, ({ lines }) => {
  const titles = withoutCode(lines).filter((line) => line.startsWith('# '))
  return titles.length === 1 ? [] : [`: ${titles.length} titles: begin with one "# " line`]
})

t.test('every package says what it is', async (t) => {
  for (const { folder } of all) {
    t.ok(
      pages.some(({ path }) => path === `${folder}/README.md`),
      `${folder}/README.md`,
    )
  }
})

function isTest(path: string): boolean {
  return /\.test\.ts$/.test(path)
}

function isPublished({ path }: Source): boolean {
  return !isTest(path) && !path.startsWith('bench/') && !path.startsWith('test/')
}

function numbered(
  lines: readonly string[],
  form: RegExp,
): { readonly line: number; readonly match: RegExpExecArray }[] {
  return lines.flatMap((line, index) => {
    const match = form.exec(line)
    return match === null ? [] : [{ line: index + 1, match }]
  })
}

function withoutCode(lines: readonly string[]): string[] {
  let isCode = false
  return lines.filter((line) => {
    if (line.startsWith('```')) isCode = !isCode
    return !isCode
  })
}
