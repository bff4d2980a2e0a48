// The dependency law: an import points to a package of a lower rank, or stays inside its own.
//
//   6  people      actorlog
//   5  around      console   simulator   live-chaos   connect   testcontainers
//   4  assembled   broker   chaos   schema-registry   streams
//   3  rooms       actors   client
//   2  decisions   storage   raft   metadata   replication   groups   transactions   access ┆ runtime
//   1  formats     protocol   records   record-schemas   config   telemetry ┆ io-node  ring buffer
//   0  alphabet    bytes   io-interfaces   protocol-codegen (below them all: assert)   ┆
import { dirname, join } from 'node:path/posix'
import t from 'tap'
import {
  briefly,
  codeOf,
  importsOf,
  type Source,
  type Workspace,
  workspaces,
} from './repository.ts'

const RANKS: Readonly<Record<string, number>> = {
  '@actorlog/assert': -1,
  '@actorlog/bytes': 0,
  '@actorlog/io-interfaces': 0,
  '@actorlog/protocol-codegen': 0,
  '@actorlog/protocol': 1,
  '@actorlog/records': 1,
  '@actorlog/record-schemas': 1,
  '@actorlog/config': 1,
  '@actorlog/telemetry': 1,
  '@actorlog/io-node': 1,
  'sharedarraybuffer-ringbuffer': 1,
  '@actorlog/storage': 2,
  '@actorlog/raft': 2,
  '@actorlog/metadata': 2,
  '@actorlog/replication': 2,
  '@actorlog/groups': 2,
  '@actorlog/share-groups': 2,
  '@actorlog/transactions': 2,
  '@actorlog/access': 2,
  '@actorlog/fault-effects': 2,
  '@actorlog/runtime': 2,
  '@actorlog/actors': 3,
  '@actorlog/client': 3,
  '@actorlog/broker': 4,
  '@actorlog/chaos': 4,
  '@actorlog/schema-registry': 4,
  '@actorlog/stateful-system': 4,
  '@actorlog/console': 5,
  '@actorlog/testcontainers': 5,
  '@actorlog/connect': 5,
  '@actorlog/simulator': 5,
  '@actorlog/live-chaos': 5,
  actorlog: 6,
  '@actorlog/test': 7,
  '@actorlog/bench': 7,
}

/** What a package may not know although its rank would allow it. */
const BLIND: Readonly<Record<string, { to: RegExp; why: string }>> = {
  '@actorlog/runtime': {
    to: /^@actorlog\/(protocol|records|config)$/,
    why: 'the runtime knows no Kafka: pass what it needs as an opaque message',
  },
  '@actorlog/client': {
    to: /^@actorlog\/(actors|runtime|storage|raft|metadata|replication|groups|share-groups)$/,
    why: 'the client works with any Kafka cluster: it knows the protocol, not our broker',
  },
  '@actorlog/chaos': {
    to: /^@actorlog\/(broker|actors)$/,
    why: 'faults see a World, not a broker: add what is missing to the World',
  },
}

/** Packages that touch the world: the only ones below rank 3 that may import node:*. */
const EFFECTFUL = new Set([
  '@actorlog/runtime',
  '@actorlog/io-node',
  'sharedarraybuffer-ringbuffer',
])
const MAY_IMPORT_NODE =
  /^packages\/(bytes\/src\/(native-crc32c|re2)\.ts|metadata\/src\/security\/hashes\.ts|record-schemas\/src\/libraries\.ts|records\/src\/compression|protocol-codegen\/src\/(generate|sources)\.ts)/

const all = workspaces()

t.test('every package has a rank', async (t) => {
  for (const { name, folder } of all) {
    t.ok(name in RANKS, `${folder}: give ${name} a rank in test/src/style/layers.test.ts`)
  }
})

for (const workspace of all) {
  t.test(`${workspace.folder} imports only what lies below it`, async (t) => {
    const faults = codeOf(workspace).flatMap((source) =>
      importsOf(source).flatMap(({ from, line }) => {
        const fault = faultOf(workspace, source, from)
        return fault === undefined ? [] : [`${source.path}:${line} imports ${from}: ${fault}`]
      }),
    )
    for (const fault of faults) t.fail(fault, briefly())
    if (faults.length === 0) t.pass('so it is')
  })
}

t.test('in actorlog, imports go from the command line to the server to the library', async (t) => {
  const root = 'packages/actorlog/src/'
  const parts = ['cli', 'server', 'library']
  const topFiles: Readonly<Record<string, string>> = {
    'cli.ts': 'cli',
    'index.ts': 'library',
    'bundle-main.ts': 'library',
    'version.ts': 'library',
  }
  const placeOf = (path: string): number => {
    const [first = ''] = path.slice(root.length).split('/')
    return parts.indexOf(topFiles[first] ?? first)
  }
  const sources = all.flatMap(codeOf).filter(({ path }) => path.startsWith(root))
  const strays = sources.filter(({ path }) => placeOf(path) < 0).map(({ path }) => path)
  t.same(strays, [], 'every file is in one of the three parts')
  const upwards = sources
    .filter((source) => !isTest(source))
    .flatMap((source) =>
      importsOf(source)
        .filter(({ from }) => from.startsWith('.'))
        .map(({ from }) => join(dirname(source.path), from))
        .filter((target) => placeOf(target) < placeOf(source.path))
        .map((target) => `${source.path} imports ${target}`.replaceAll(root, '')),
    )
  // `Cluster.start` and `System.start` have no caller above the library that could pass the server in.
  t.same(upwards, [
    'library/actors/system.ts imports server/system/serve.ts',
    'library/cluster/http.ts imports server/serve.ts',
  ])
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

t.test('in streams, no import runs sideways or up', async (t) => {
  const root = 'packages/stateful-system/src/'
  // From the bottom up. Those of one line do not know each other.
  const layers = [
    'state/',
    'cluster/',
    'durable/ engine/program/',
    'engine/store/',
    'engine/input/ engine/commit/',
    'engine/task/',
    'engine/group/',
    'messages/',
    'handlers/ tools/',
    'entity/settings entity/store/ entity/calls/ processor/records/',
    'entity/mailbox/ entity/tools/ processor/settings',
    'processor/keys/ processor/groups/',
    'processor/declared/',
    'entity/time/ entity/handler/ processor/tables/ processor/store/',
    'entity/partition/ processor/time/',
    'entity/definition processor/functions/',
    'processor/partition/ processor/reading/ processor/tools/ processor/options',
    'processor/definition workflow/',
    'on-demand.ts program-groups.ts unfinished-work.ts',
    'system.ts definitions.ts',
    'index.ts',
  ].map((line) => line.split(' '))
  const partOf = (path: string) => layers.flat().find((part) => path.startsWith(root + part))
  const rankOf = (path: string) => layers.findIndex((parts) => parts.includes(partOf(path) ?? ''))
  const programOf = (path: string) =>
    /^(durable|entity|processor)\//.exec(path.slice(root.length))?.[1]
  const sources = all.flatMap(codeOf).filter((it) => it.path.startsWith(root) && !isTest(it))
  const strays = sources.filter(({ path }) => partOf(path) === undefined).map(({ path }) => path)
  t.same(strays, [], 'every file is in a layer')
  const wrong = sources.flatMap(({ path, ...source }) =>
    importsOf({ path, ...source })
      .filter(({ from }) => from.startsWith('.'))
      .map(({ from }) => join(dirname(path), from))
      .filter((target) => {
        const [own, other] = [programOf(path), programOf(target)]
        if (own !== undefined && other !== undefined && own !== other) return true
        return partOf(target) !== partOf(path) && rankOf(target) >= rankOf(path)
      })
      .map((target) => `${path} imports ${target}`.replaceAll(root, '')),
  )
  t.same(wrong, [])
})

t.test('a folder of inference is imported only through its index', async (t) => {
  const wrong = all.flatMap(codeOf).flatMap((source) =>
    importsOf(source)
      .filter(({ from }) => /\/inference\/(?!index\.ts)/.test(from))
      .map(({ from }) => `${source.path} imports ${from}`),
  )
  t.same(wrong, [])
})

function faultOf(workspace: Workspace, source: Source, from: string): string | undefined {
  if (from.startsWith('.')) return faultOfPath(workspace, source, from)
  if (from.startsWith('node:')) return faultOfNode(workspace, source)
  const name = from.startsWith('@') ? from.split('/', 2).join('/') : (from.split('/')[0] ?? from)
  const rank = RANKS[name]
  if (rank === undefined) return faultOfLibrary(workspace, source, name)
  if (name === workspace.name) return 'import your own files by their path: ./name.ts'
  const own = RANKS[workspace.name] ?? 0
  if (own === 7) return undefined
  if (isTest(source)) return rank > own ? 'a test here knows what the code here knows' : undefined
  if (rank === own) return 'packages of one rank do not know each other: move what both need down'
  if (rank > own) return 'an import points downwards: return an effect, or take a type as argument'
  const blind = BLIND[workspace.name]
  return blind?.to.test(name) === true ? blind.why : undefined
}

function faultOfPath(workspace: Workspace, source: Source, from: string): string | undefined {
  const target = join(dirname(source.path), from)
  if (!target.startsWith(`${workspace.folder}/`)) {
    return 'a path stays inside its package: import the other package by its name'
  }
  return /\.(ts|json|js)$/.test(from) ? undefined : 'an import of our own file ends in .ts'
}

function faultOfNode(workspace: Workspace, source: Source): string | undefined {
  const isPure = (RANKS[workspace.name] ?? 0) < 3 && !EFFECTFUL.has(workspace.name)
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
