// Compiles a checkout for virtual threads. All that the judge knows of the product's inside is here and in
// `planted-bugs.ts`. It is found by its text, in any file of the layer, and it is an error if it is not there once.
import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { GLOBAL_NAMES } from './virtual-node/globals.ts'
import { Modules } from './virtual-node/modules.ts'

/** A change of the source. */
export interface Edit {
  readonly find: string
  readonly put: string
}

/** The product's constants that most runs replace, so that rings, queues and shared memory fill. */
const SMALL_SIZES: Readonly<Record<string, number>> = {
  SPARE_SLOTS: 3,
  POSITIONS: 16,
  MEMORY_BYTES: 16 * 1024,
  WARM_BYTES: 2048,
  SENDS_PER_LOOK: 2,
  LIMIT_BYTES: 30_000,
  'LARGE_BYTES: number': 1024,
  RING_BYTES: 1024,
  BATCH_BYTES: 200,
}

const EDITS: readonly Edit[] = [
  ...Object.entries(SMALL_SIZES).map(([name, size]) => ({
    find: `const ${name} = `,
    put: `const ${name} = judge.isSmall ? ${size} : `,
  })),
  // With its value, since the warnings have a constant of this name too.
  { find: 'const NAMES_MAX = 4096', put: 'const NAMES_MAX = judge.isSmall ? 8 : 4096' },
  {
    find: 'new Extents(MEMORY_BYTES)',
    put: 'judge.watched(new Extents(MEMORY_BYTES), MEMORY_BYTES)',
  },
]

/** Threads start with these files, so no import leads to them. */
const THREAD_SOURCES = ['worker-main.ts', 'actors-thread.ts', 'trial-thread.ts']

export function compileProduct(
  checkout: string,
  programs: readonly URL[],
  bugs: readonly Edit[],
): Modules {
  const source = join(checkout, 'runtime/src')
  const layer = pathToFileURL(join(source, 'actors/')).href
  const sources = readdirSync(source, { recursive: true, encoding: 'utf8' })
  const threads = THREAD_SOURCES.map((name) =>
    theOnly(
      name,
      sources.filter((path) => basename(path) === name),
    ),
  )
  const places = new Map([...EDITS, ...bugs].map((edit): [Edit, string[]] => [edit, []]))
  const modules = new Modules({
    entries: [
      ...programs.map((url) => fileURLToPath(url)),
      ...threads.map((path) => join(source, path)),
    ],
    globals: [...GLOBAL_NAMES, 'judge'],
    packages: { '@actorlog/runtime/actors': join(source, 'actors/index.ts') },
    edit: (url, text) =>
      [...places].reduce((edited, [{ find, put }, urls]) => {
        if (!url.startsWith(layer) || !edited.includes(find)) return edited
        urls.push(url)
        return edited.replace(find, () => put)
      }, text),
  })
  for (const [{ find }, urls] of places) theOnly(find, urls)
  return modules
}

function theOnly(sought: string, files: readonly string[]): string {
  const [file] = files
  if (file !== undefined && files.length === 1) return file
  throw new Error(
    `The judge needs '${sought}' in one file of the product, but finds it in [${files.join(', ')}].`,
  )
}
