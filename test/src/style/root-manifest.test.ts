// `npm install git+…` takes the name, the bin and the dependencies from the root's package.json, before anything is
// built. They must be those of the package that is built then.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t, { containing } from 'tap'
import { FILES, ROOT, readSource, workspaces } from './repository.ts'

const { MAIN, readManifest, thirdParty, VERSIONED_FILES, workspaceFolders } = await import(
  pathToFileURL(join(ROOT, '.ci/workspaces.mjs')).href
)
const root = readManifest('')
const main = readManifest(MAIN)

t.test('the root stands for the main package', async (t) => {
  t.same([root.name, root.version], [main.name, main.version])
  t.same(root.bin, { actorlog: `./${MAIN}/${main.bin.actorlog.slice(2)}` })
  t.equal(root.exports, undefined, 'programs in the checkout import the workspace, not the root')
  for (const field of ['dependencies', 'optionalDependencies']) {
    const hint = `copy the differing lines to "${field}" of the root's package.json; then npm install`
    t.strictSame(root[field] ?? {}, thirdParty(MAIN, field), hint)
  }
})

t.test('everything has the number of the release', async (t) => {
  const hint = 'npm run set-version'
  for (const folder of workspaceFolders()) t.equal(readManifest(folder).version, main.version, hint)
  for (const file of VERSIONED_FILES) {
    t.ok(readFileSync(join(ROOT, file), 'utf8').includes(main.version), `${file}: ${hint}`)
  }
})

t.test('each manifest, page and workflow names the same oldest Node', async (t) => {
  const manifests =
    /^(package|((packages|examples)\/[^/]+|runtime|actors|bench|test|test\/tap)\/package)\.json$/
  for (const path of FILES.filter((it) => manifests.test(it)))
    t.equal(JSON.parse(readSource(path).text).engines?.node, main.engines.node, path)
  const pages = FILES.filter((path) => path.endsWith('.md') && path !== 'CHANGELOG.md')
  const named = pages.flatMap(
    (path) => readSource(path).text.match(/(?<=Node(\.js)? )[\d.]+(?= or later)/g) ?? [],
  )
  const floor = main.engines.node.replace('>=', '')
  t.same([...new Set(named)], [floor])
  t.match(readSource('.github/workflows/test.yml').text, containing(`node: ['${floor}', `))
})

t.test('Git changes no line ends, and the image has a numeric user', async (t) => {
  t.match(readFileSync(join(ROOT, '.gitattributes'), 'utf8'), /^\* -text$/m)
  t.match(readFileSync(join(ROOT, MAIN, 'docker/Dockerfile'), 'utf8'), /^USER \d+:\d+$/m)
})

t.test('only the packages that users install can be published', async (t) => {
  const published = workspaces().filter(({ manifest }) => manifest.private !== true)
  t.same(
    published.map(({ name }) => name),
    ['actorlog', 'sharedarraybuffer-ringbuffer', '@actorlog/runtime'],
  )
  for (const { name, manifest } of published.filter((it) => it.manifest.dependencies))
    t.match(manifest.scripts?.['prepublishOnly'], /publish-guard\.mjs$/, name)
})

t.test('a folder is published only in a dry run', async (t) => {
  const guard = (isDryRun: string) =>
    spawnSync(process.execPath, [join(ROOT, '.ci/publish-guard.mjs')], {
      env: { ...process.env, npm_package_name: 'actorlog', npm_config_dry_run: isDryRun },
      encoding: 'utf8',
    })
  t.match(guard(''), { status: 1, stderr: /npm pack -w actorlog/ })
  t.match(guard('true'), { status: 0, stderr: /npm pack -w actorlog/ })
})

t.test('Git hosts are told which pages are generated', async (t) => {
  const isGenerated = (path: string) => readSource(path).lines[2]?.startsWith('<!-- Generated')
  const marked = readSource('.gitattributes').text.matchAll(/^\/(\S+\.md) linguist-generated$/gm)
  t.same(
    [...marked].map(([, path]) => path),
    FILES.filter((path) => path.endsWith('.md') && isGenerated(path)),
  )
})
