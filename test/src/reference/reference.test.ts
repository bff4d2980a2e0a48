// The comments and the generated pages leave nothing out. style/generated.test.ts checks that the pages are current.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { WITH_COMPILER } from '@actorlog/assert/wine-limits'
import { errorCodes } from '@actorlog/protocol'
import t, { containing } from 'tap'
import { ROOT, sources } from '../style/repository.ts'
import { withProject } from './compiler.ts'
import { type Member, publicApi } from './public-api.ts'

const api = WITH_COMPILER.skip ? [] : publicApi()
const below = (members: readonly Member[], owner: string): Member[] =>
  members.flatMap((it) => [
    { ...it, name: `${owner}.${it.name}` },
    ...below(it.members, `${owner}.${it.name}`),
  ])
const members = api.flatMap(({ members, name }) => below(members, name))
const everything = [...api.filter(({ exportedBy }) => exportedBy.length > 0), ...members]
const pageOf = (name: string) => readFileSync(join(ROOT, `docs/reference/${name}.md`), 'utf8')
const product = (folder: string) =>
  sources(folder, '.ts').filter(({ path }) => !/\.test\.ts$|\/testing\//.test(path))

t.test(
  'every export has its comment, and so has every member of a type that users meet',
  WITH_COMPILER,
  async (t) => {
    const names = members.map(({ name }) => name)
    for (const name of ['ConnectedCluster.admin', 'TopicListing.id', 'Scenario.services.env'])
      t.ok(names.includes(name), `${name} is looked at`)
    t.same(
      everything.filter(({ comment }) => comment === '').map(({ name }) => name),
      [],
      'write /** a sentence */ above it, then npm run generate',
    )
  },
)

t.test('the values that the page lists are those that a program can import', async (t) => {
  const lists = [...pageOf('api').matchAll(/^\*\*`(actorlog[^`]*)`\*\* exports (.*)$/gm)]
  t.equal(lists.length, 4)
  for (const [, entry = '', list = ''] of lists) {
    const listed = [...list.matchAll(/\[`(\w+)`\]/g)].map(([, name]) => name)
    t.same(listed.sort(), Object.keys(await import(entry)).sort(), entry)
  }
})

t.test('the main ones have an example, and all examples compile', WITH_COMPILER, async (t) => {
  const shown = everything.filter(({ examples }) => examples.length > 0)
  const main = `Cluster.start Cluster.connect Cluster.chaos ConnectedCluster.producer ConnectedCluster.consumer
    ConnectedCluster.admin Client.connect topic actor entity processor System.start useCluster withSystem sim`
  t.same(
    main.split(/\s+/).filter((name) => !shown.some((it) => it.name === name)),
    [],
  )
  const imports = api
    .filter(({ exportedBy }) => exportedBy.length > 0)
    .map(({ name, exportedBy }) => `import { ${name} } from '${exportedBy[0]}'\n`)
  // In a block of its own, an example may declare another `cluster`.
  const program = (example: string) =>
    `${imports.join('')}declare const cluster: Cluster\n{\n${example}\n}\n`
  const files = Object.fromEntries([
    ...shown.flatMap(({ name, examples }) =>
      examples.map((it, at) => [`${name}-${at}.ts`, program(it)]),
    ),
    ['wrong.ts', program('cluster.producer().sned()')],
  ])
  const errors = withProject(files, ({ program, parsedCommandLine }) =>
    parsedCommandLine.fileNames
      .flatMap((it) => [
        ...program.getSyntacticDiagnostics(it),
        ...program.getSemanticDiagnostics(it),
      ])
      .map(({ fileName, text }) => `${fileName?.split('in-memory-')[1]}: ${text}`),
  )
  t.equal(errors.filter((it) => it.startsWith('wrong.ts')).length, 1, 'a mistake is noticed')
  t.same(
    errors.filter((it) => !it.startsWith('wrong.ts')),
    [],
  )
})

t.test("a processor's options stand under the name that users import", async (t) => {
  const section = pageOf('api')
    .split('\n### ')
    .find((it) => it.startsWith('interface ProcessorOptions'))
  for (const option of ['input', 'window', 'join', 'process'])
    t.match(section, containing(`\n- \`${option}`))
})

t.test('the page of errors has every code of our own', async (t) => {
  const folders = [
    ...['actorlog', 'cli', 'container-stand-in', 'cluster-api', 'http-api', 'test-traces'],
    ...[
      'operations',
      'cluster-history',
      'listeners',
      'user-io',
      'fault-injector',
      'chaos-run-live',
    ],
    ...[
      'stateful-system',
      'stateful-engine',
      'durable-actors',
      'entities',
      'processors',
      'workflows',
    ],
    'client',
    'broker',
    'schema-registry/src/client',
  ]
  const codes = folders
    .flatMap((folder) => product(`packages/${folder}`))
    .flatMap(({ text }) => [...text.matchAll(/(?:Error\(\s*|\bcode: )'([A-Z][A-Z_]+)'/g)])
    .map(([, code = '']) => code)
    // Warnings and the errors of the operating system have codes too.
    .filter((code) => !(code in errorCodes) && !/^ACTORLOG_|^E[A-Z]+$/.test(code))
  const page = pageOf('errors')
  t.ok(codes.includes('PORT_TAKEN'))
  t.same(
    [...new Set(codes)].filter((code) => !page.includes(`| \`${code}\` |`)),
    [],
    'explain it in test/src/reference/error-texts.ts',
  )
})

t.test('the page of scenarios has every field that is read', async (t) => {
  const fields = product('packages/chaos/src/scenario')
    // The settings of an address are no fields of a scenario.
    .filter(({ path }) => !/address(-forms)?\.ts$/.test(path))
    // These two read replay files and requests to the HTTP API.
    .filter(({ path }) => !/parse-(plan|fault)\.ts$/.test(path))
    .flatMap(({ text }) => [...text.matchAll(/\.fields\(([^)]*)\)|\.(?:of|has)\(('\w+')\)/g)])
    .flatMap(([, list, one]) => (list ?? one)?.match(/(?<=')\w+(?=')/g) ?? [])
  const page = pageOf('scenario')
  t.ok(fields.includes('slowRate'))
  t.same(
    [...new Set(fields)].filter((name) => !new RegExp(`[\`.]${name}\` \\|`).test(page)),
    [],
  )
})
