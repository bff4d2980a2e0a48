// The dependency law: an import points to an entry of a package of a lower rank, or stays inside its own package.
import { basename, dirname, join } from 'node:path/posix'
import t from 'tap'
import {
  briefly,
  codeOf,
  fixturesOf,
  importsOf,
  type Source,
  sources,
  type Workspace,
  workspaces,
} from './repository.ts'

/** The folders of the packages, from the lowest rank up. Those of one line do not know each other. */
const LEVELS = [
  'assert',
  'bytes io-interfaces protocol-codegen',
  'protocol records record-schemas config telemetry io-node sharedarraybuffer-ringbuffer',
  'storage raft metadata replication groups share-groups transactions access fault-effects runtime',
  'actors client',
  'broker chaos schema-registry stateful-engine',
  'chaos-run fault-injector simulator-checkers durable-actors entities processors',
  'workflows',
  'stateful-system',
  'chaos-run-live simulator console',
  'with-system user-io',
  'self-checks operations cluster-history listeners',
  'http-api',
  'cluster-api test-traces',
  'cli',
  'container-stand-in',
  'actorlog',
  'test bench',
].map((line) => line.split(' '))

const all = workspaces()
const levelOf = (folder: string) => LEVELS.findIndex((level) => level.includes(basename(folder)))
const RANKS: Readonly<Record<string, number>> = Object.fromEntries(
  all.map(({ name, folder }) => [name, levelOf(folder)]),
)
const ENTRIES = new Set(all.flatMap(entriesOf))

const WORLD_ONLY = {
  to: /^@actorlog\/(broker|actors|schema-registry|stateful-engine)(\/|$)/,
  why: 'faults see a World, not a broker: add what is missing to the World',
}
const NOTHING_LIVE = {
  to: /^@actorlog\/(fault-injector|chaos-run-live|console)(\/|$)/,
  why: 'it runs in virtual time or in a browser, where no cluster has real threads',
}
const ANY_KAFKA = {
  to: /^@actorlog\/(broker|actors|schema-registry|chaos|chaos-run|fault-injector|simulator-checkers)(\/|$)/,
  why: 'stateful programs work with any Kafka cluster: they know the client, not our broker',
}

/** What a package may not know although its rank would allow it. */
const BLIND: Readonly<Record<string, { to: RegExp; why: string }>> = {
  '@actorlog/runtime': {
    to: /^@actorlog\/(protocol|records|config)(\/|$)/,
    why: 'the runtime knows no Kafka: pass what it needs as an opaque message',
  },
  '@actorlog/client': {
    to: /^@actorlog\/(actors|runtime|storage|raft|metadata|replication|groups|share-groups)(\/|$)/,
    why: 'the client works with any Kafka cluster: it knows the protocol, not our broker',
  },
  '@actorlog/simulator': NOTHING_LIVE,
  '@actorlog/with-system': NOTHING_LIVE,
  '@actorlog/self-checks': NOTHING_LIVE,
  '@actorlog/console': NOTHING_LIVE,
  '@actorlog/chaos': WORLD_ONLY,
  '@actorlog/chaos-run': WORLD_ONLY,
  '@actorlog/stateful-engine': ANY_KAFKA,
  '@actorlog/durable-actors': {
    to: new RegExp(`${ANY_KAFKA.to.source}|^@actorlog/stateful-engine/(?!state$|cluster$)`),
    why: "a durable actor is no program of the engine: it shares only the engine's state and cluster",
  },
  '@actorlog/entities': ANY_KAFKA,
  '@actorlog/processors': ANY_KAFKA,
  '@actorlog/workflows': ANY_KAFKA,
  '@actorlog/stateful-system': ANY_KAFKA,
}

/** Packages that touch the world: the only ones below `actors` that may import node:*. */
const EFFECTFUL = new Set([
  '@actorlog/runtime',
  '@actorlog/io-node',
  'sharedarraybuffer-ringbuffer',
])
const MAY_IMPORT_NODE =
  /^packages\/(bytes\/src\/(crc32c|re2)\.ts|metadata\/src\/security\/hashes\.ts|record-schemas\/src\/(libraries|values\/generated-code)\.ts|records\/src\/compression|protocol-codegen\/src\/(generate|sources)\.ts)/

t.test('every package has a rank', async (t) => {
  for (const { name, folder } of all) {
    t.not(levelOf(folder), -1, `give ${name} a rank in test/src/style/layers.test.ts`)
  }
  t.equal(LEVELS.flat().length, all.length, 'and every rank is that of a package')
})

for (const workspace of all) {
  t.test(`${workspace.folder} imports only what lies below it`, async (t) => {
    const faults = [
      ...wildcardsOf(workspace),
      ...[...codeOf(workspace), ...fixturesOf(workspace)].flatMap((source) =>
        faultsIn(workspace, source),
      ),
    ]
    for (const fault of faults) t.fail(fault, briefly())
    if (faults.length === 0) t.pass('so it is')
  })
}

t.test('each entry of a private package is imported by another package', async (t) => {
  const code = [...all.flatMap(codeOf), ...sources('test/compatibility', '.mjs')]
  const imported = new Set(code.flatMap(importsOf).map(({ from }) => from))
  const entries = all.filter(({ manifest }) => manifest.private === true).flatMap(entriesOf)
  t.same(
    entries.filter((entry) => !imported.has(entry)),
    [],
  )
})

t.test('the law refuses each way to an inner file', async (t) => {
  const cli = all.find(({ name }) => name === '@actorlog/cli') as Workspace
  const faults = (text: string, path = 'packages/cli/src/new.ts'): string[] =>
    faultsIn(cli, { path, text, lines: [text] })
  t.same(faults("import { plural } from '@actorlog/user-io/text'"), [])
  const inner = "import { plural } from '@actorlog/user-io/text/plural'"
  t.match(faults(inner), [/no entry of @actorlog\/user-io/])
  t.match(faults(inner, 'packages/cli/src/new.test.ts'), [/no entry/])
  t.match(faults(inner.replace('import', 'export')), [/no entry/])
  t.match(faults(inner.replace('{', "{\n  // A user's text.\n")), [/no entry/])
  t.match(faults("import '../../user-io/src/warn.ts'"), [/stays inside its package/])
  t.match(faults("new URL('../../actorlog/src/cli.ts', import.meta.url)"), [/pass the path in/])
  const manifest = { ...cli.manifest, exports: { '.': './src/main.ts', './*': './src/*.ts' } }
  t.match(wildcardsOf({ ...cli, manifest }), [/exports \.\/\*/])
})

t.test('no package that users get knows our own checks', async (t) => {
  const users = all.filter(
    ({ manifest }) => '@actorlog/self-checks' in { ...manifest.dependencies },
  )
  t.same(
    users.map(({ folder }) => folder),
    ['test'],
  )
})

t.test("in the stand-in for containers, Docker's API knows no broker and no command", async (t) => {
  const root = 'packages/container-stand-in/src/'
  const isOfApi = (path: string) =>
    ['api', 'containers', 'decisions', 'image', 'proxy', 'shell'].some((it) =>
      path.startsWith(`${root}${it}/`),
    )
  const sources = all.flatMap(codeOf).filter((it) => isOfApi(it.path) && !isTest(it))
  t.ok(sources.length > 0)
  const wrong = sources.flatMap((source) =>
    importsOf(source)
      .filter(({ from }) =>
        from.startsWith('.')
          ? !isOfApi(join(dirname(source.path), from))
          : (RANKS[from.split('/', 2).join('/')] ?? 0) >= levelOf('actors'),
      )
      .map(({ from }) => `${source.path} imports ${from}`),
  )
  t.same(wrong, [])
})

t.test('in the checker of applications, data flows from the tap to the report', async (t) => {
  const root = 'packages/chaos-run/src/'
  const parts = ['tap', 'facts', 'checks', 'report', 'run']
  const placeOf = (path: string) => parts.findIndex((part) => path.startsWith(`${root}${part}/`))
  const upwards = all
    .flatMap(codeOf)
    .filter((source) => placeOf(source.path) >= 0 && !isTest(source))
    .flatMap((source) =>
      importsOf(source)
        .map(({ from }) => join(dirname(source.path), from))
        .filter((target) => placeOf(target) > placeOf(source.path))
        .map((target) => `${source.path} imports ${target}`.replaceAll(root, '')),
    )
  t.same(upwards, [])
})

t.test(
  'in the checker of applications, only the ledger compares inputs with outputs',
  async (t) => {
    const root = 'packages/chaos-run/src/'
    // These choose the expectations, by trying candidates, and the roles.
    const choosing =
      /^(facts\/(compare|accepted|infer|fit|hops)|database\/found-totals|roles\/traffic)\.ts$/
    const comparing =
      /\b(compareAll|comparisonsOf|compareAccepted|compareRequests|Comparison|HttpComparison|balanceOf)\b|(?<![.\w]|async )compare\(/
    const others = all
      .flatMap(codeOf)
      .filter((source) => source.path.startsWith(root) && !isTest(source))
      .map(({ path, text }) => ({ path: path.slice(root.length), text }))
      .filter(({ path }) => !path.startsWith('checks/ledger/') && !choosing.test(path))
    t.ok(others.length > 50)
    t.same(
      others.filter(({ text }) => comparing.test(text)).map(({ path }) => path),
      ['facts/totals.ts'],
      'which only defines balanceOf',
    )
  },
)

/** The parts of a package from the bottom up. Those of one line do not know each other. */
const PARTS: Readonly<Record<string, readonly string[]>> = {
  'stateful-engine': [
    'state/',
    'cluster/',
    'engine/program/',
    'engine/store/',
    'engine/input/ engine/commit/',
    'engine/task/',
    'engine/group/',
    'engine/index.ts',
    'messages/',
    'handlers/ tools/',
  ],
  entities: [
    'settings store/ calls/',
    'mailbox/ tools/',
    'time/ handler/',
    'partition/',
    'definition',
    'index.ts extension.ts',
  ],
  processors: [
    'records/',
    'settings',
    'keys/ groups/',
    'declared/',
    'tables/ store/',
    'time/',
    'functions/',
    'partition/ reading/ tools/ options',
    'definition',
    'index.ts',
  ],
  'stateful-system': [
    'open-files.ts system-metrics.ts',
    'on-demand.ts program-groups.ts unfinished-work.ts',
    'system.ts definitions.ts',
    'index.ts',
  ],
}

for (const [name, lines] of Object.entries(PARTS)) {
  t.test(`in ${name}, no import runs sideways or up`, async (t) => {
    const root = `packages/${name}/src/`
    const layers = lines.map((line) => line.split(' '))
    const partOf = (path: string) => layers.flat().find((part) => path.startsWith(root + part))
    const rankOf = (path: string) => layers.findIndex((parts) => parts.includes(partOf(path) ?? ''))
    const sources = all.flatMap(codeOf).filter((it) => it.path.startsWith(root) && !isTest(it))
    t.ok(sources.length > 0)
    const strays = sources.filter(({ path }) => partOf(path) === undefined).map(({ path }) => path)
    t.same(strays, [], 'every file is in a layer')
    const wrong = sources.flatMap(({ path, ...source }) =>
      importsOf({ path, ...source })
        .filter(({ from }) => from.startsWith('.'))
        .map(({ from }) => join(dirname(path), from))
        .filter((target) => partOf(target) !== partOf(path) && rankOf(target) >= rankOf(path))
        .map((target) => `${path} imports ${target}`.replaceAll(root, '')),
    )
    t.same(wrong, [])
  })
}

t.test('a folder of inference is imported only through its index', async (t) => {
  const wrong = all.flatMap(codeOf).flatMap((source) =>
    importsOf(source)
      .filter(({ from }) => /\/inference\/(?!index\.ts)/.test(from))
      .map(({ from }) => `${source.path} imports ${from}`),
  )
  t.same(wrong, [])
})

function entriesOf({ name, manifest }: Workspace): string[] {
  return Object.keys(manifest.exports ?? {}).map((subpath) => name + subpath.slice(1))
}

function wildcardsOf(workspace: Workspace): string[] {
  return Object.keys(workspace.manifest.exports ?? {})
    .filter((subpath) => subpath.includes('*'))
    .map((subpath) => `${workspace.folder} exports ${subpath}: name an entry for each job`)
}

function faultsIn(workspace: Workspace, source: Source): string[] {
  const ofImports = importsOf(source).flatMap(({ from, line }) => {
    const fault = faultOf(workspace, source, from)
    return fault === undefined ? [] : [`${source.path}:${line} imports ${from}: ${fault}`]
  })
  return [...ofImports, ...faultsOfUrls(workspace, source)]
}

/** A test may name the product's files, as the users' programs that it writes import them. So may the planted bugs. */
function faultsOfUrls({ folder }: Workspace, source: Source): string[] {
  if (isTest(source) || /^(test|bench|packages\/self-checks)$/.test(folder)) return []
  return [...source.text.matchAll(/new URL\(\s*'([^']+)',\s*import\.meta\.url/g)]
    .map(([, path = '']) => join(dirname(source.path), path))
    .filter((target) => !target.startsWith(`${folder}/`))
    .map((target) => `${source.path} names ${target}: let the package above pass the path in`)
}

function faultOf(workspace: Workspace, source: Source, from: string): string | undefined {
  if (from.startsWith('.')) return faultOfPath(workspace, source, from)
  if (from.startsWith('node:')) return faultOfNode(workspace, source)
  const name = from.startsWith('@') ? from.split('/', 2).join('/') : (from.split('/')[0] ?? from)
  const rank = RANKS[name]
  if (rank === undefined) return faultOfLibrary(workspace, source, name)
  if (name === workspace.name) return 'import your own files by their path: ./name.ts'
  if (!ENTRIES.has(from)) return `that is no entry of ${name}: export the name from one of them`
  const own = RANKS[workspace.name] ?? 0
  if (own === levelOf('test')) return undefined
  if (isTest(source)) return rank > own ? 'a test here knows what the code here knows' : undefined
  if (rank === own) return 'packages of one rank do not know each other: move what both need down'
  if (rank > own) return 'an import points downwards: return an effect, or take a type as argument'
  const blind = BLIND[workspace.name]
  return blind?.to.test(from) === true ? blind.why : undefined
}

function faultOfPath(workspace: Workspace, source: Source, from: string): string | undefined {
  const target = join(dirname(source.path), from)
  if (!target.startsWith(`${workspace.folder}/`)) {
    return 'a path stays inside its package: import the other package by its name'
  }
  return /\.(ts|json|js)$/.test(from) ? undefined : 'an import of our own file ends in .ts'
}

function faultOfNode(workspace: Workspace, source: Source): string | undefined {
  const isPure = (RANKS[workspace.name] ?? 0) < levelOf('actors') && !EFFECTFUL.has(workspace.name)
  if (!isPure || isTest(source) || MAY_IMPORT_NODE.test(source.path)) return undefined
  return 'pure code imports no effects: take the door from @actorlog/io-interfaces as an argument'
}

function faultOfLibrary(workspace: Workspace, source: Source, name: string): string | undefined {
  const { dependencies, devDependencies, optionalDependencies } = workspace.manifest
  const named = { ...dependencies, ...devDependencies, ...optionalDependencies }
  if (name in named || isTest(source)) return undefined
  return `name it in ${workspace.folder}/package.json, with its exact version`
}

function isTest({ path }: Source): boolean {
  return /\.(test|test\.kit|types)\.ts$|-suite\.ts$|\/fixtures\//.test(path)
}
