// What actorlog takes from Docker's settings, and what it leaves there.
import { createHash } from 'node:crypto'
import { linkSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { buildImage } from '../image/build-image.ts'
import { ClientConfig } from './client-config.ts'
import { folderOf, proxied } from './fixtures/proxied.ts'
import { storeProxyAddress } from './stored-addresses.ts'

const POSIX = { skip: process.platform === 'win32' }
const HUB = 'https://index.docker.io/v1/'
const decoded = (header: string): unknown => JSON.parse(Buffer.from(header, 'base64url').toString())

function configOf(
  t: Test,
  file: object,
): { config: ClientConfig; folder: string; warnings: string[] } {
  const folder = folderOf(t)
  const warnings: string[] = []
  writeFileSync(join(folder, 'config.json'), JSON.stringify(file))
  const config = new ClientConfig({ DOCKER_CONFIG: folder, PATH: folder }, (it) =>
    warnings.push(it),
  )
  return { config, folder, warnings }
}

t.test('a build gets the proxies of its engine, and the logins', async (t) => {
  const { engine, seen } = await proxied(t)
  const proxies = {
    default: { httpProxy: 'http://other' },
    [engine.address.text]: { httpsProxy: 'http://proxy', noProxy: 'a,b' },
  }
  const { config } = configOf(t, { proxies, auths: { [HUB]: { auth: btoa('ann:a:b') } } })
  const requests = t.capture(engine, 'request', engine.request)
  await buildImage(engine, { tag: 'a', variant: 'own', files: new Map() }, config, () => {})
  const query = new URLSearchParams(seen[0]?.route.split('?')[1])
  t.same(JSON.parse(query.get('buildargs') ?? ''), {
    ...{ HTTPS_PROXY: 'http://proxy', https_proxy: 'http://proxy' },
    ...{ NO_PROXY: 'a,b', no_proxy: 'a,b' },
  })
  const login = { serveraddress: HUB, username: 'ann', password: 'a:b' }
  const header = await config.buildCredentials()
  t.same(decoded(header), { [HUB]: login })
  t.match(requests(), [{ args: [{ headers: { 'X-Registry-Config': header } }] }])
  t.same(decoded(await config.pullCredentials('apache/kafka:4.0.0')), login)
  t.same(decoded(await config.pullCredentials('mirror.test/apache/kafka')), {})
})

t.test('credential helpers are asked', POSIX, async (t) => {
  const file = { credsStore: 'store', credHelpers: { 'b.test': 'absent' } }
  const { config, folder, warnings } = configOf(t, file)
  const script = `#!/bin/sh
    [ $1 = list ] && echo '{"a.test":"ann"}' && exit
    read server; echo '{"Username":"<token>","Secret":"of '$server'"}'`
  writeFileSync(join(folder, 'docker-credential-store'), script, { mode: 0o755 })
  t.same(decoded(await config.buildCredentials()), {
    'a.test': { serveraddress: 'a.test', identitytoken: 'of a.test' },
  })
  t.match(warnings, [/^docker-credential-absent get failed \(ENOENT\)/])
})

// Root can search every folder, so only another user meets the fault.
t.test(
  'a folder that cannot be searched does not hide that a helper is missing',
  POSIX,
  async (t) => {
    const folder = folderOf(t)
    const credHelpers = { 'a.test': 'absent', 'b.test': 'text' }
    writeFileSync(join(folder, 'config.json'), JSON.stringify({ credHelpers }))
    writeFileSync(join(folder, 'docker-credential-text'), '')
    mkdirSync(join(folder, 'locked'), { mode: 0o600 })
    const env = { DOCKER_CONFIG: folder, PATH: `${join(folder, 'locked')}:${folder}` }
    const warnings: string[] = []
    await new ClientConfig(env, (it) => warnings.push(it)).buildCredentials()
    t.match(warnings.sort(), [/-absent get failed \(ENOENT\)/, /-text get failed \(EACCES\)/])
  },
)

t.test('an invalid file gets a warning that quotes nothing', async (t) => {
  const { config, folder, warnings } = configOf(t, { auths: 'secret' })
  t.same(decoded(await config.buildCredentials()), {})
  t.same(warnings, [
    `${join(folder, 'config.json')} could not be read, so its proxies and logins are not used`,
  ])
})

t.test("a new builder gets the engine's address, and other builders stay", async (t) => {
  const DOCKER_CONFIG = folderOf(t)
  const folder = join(DOCKER_CONFIG, 'buildx', 'instances')
  const builder = (name: string): string => `{"Nodes":[{"Endpoint":"unix:///${name}"}]}`
  mkdirSync(folder, { recursive: true })
  const names = ['proxy', 'proxy2']
  for (const name of names) writeFileSync(join(folder, name), builder(name))
  const engine = { text: 'unix:///engine', target: { path: '/engine' } }
  storeProxyAddress({ DOCKER_CONFIG }, 'unix:///proxy', engine, t.fail)()
  t.same(
    names.map((name) => readFileSync(join(folder, name), 'utf8')),
    ['engine', 'proxy2'].map(builder),
  )
})

t.test("the builder of the user's context is selected under exec, and afterwards", async (t) => {
  const BUILDX_CONFIG = folderOf(t)
  const [current, defaults] = [join(BUILDX_CONFIG, 'current'), join(BUILDX_CONFIG, 'defaults')]
  const builders = (): string[] =>
    readdirSync(defaults).map((it) => readFileSync(join(defaults, it), 'utf8'))
  writeFileSync(current, '{"Key":"vm","Name":"mine"}')
  const engine = { text: 'unix:///engine', target: { path: '/engine' }, context: 'vm' }
  const env = { BUILDX_CONFIG, DOCKER_CONFIG: BUILDX_CONFIG }
  const restore = storeProxyAddress(env, 'unix:///proxy', engine, t.fail)
  t.same(builders(), ['mine'])
  writeFileSync(current, '{"Key":"unix:///proxy","Name":"mine"}')
  restore()
  t.same([readFileSync(current, 'utf8'), builders()], ['{"Key":"vm","Name":"mine"}', []])
})

t.test(
  'a default builder that the command chooses stays, and no file is written in place',
  async (t) => {
    const BUILDX_CONFIG = folderOf(t)
    const [current, defaults] = [join(BUILDX_CONFIG, 'current'), join(BUILDX_CONFIG, 'defaults')]
    const nameOf = (key: string): string =>
      createHash('sha256').update(key).digest('hex').slice(0, 20)
    const engine = { text: 'unix:///engine', target: { path: '/engine' } }
    const env = { BUILDX_CONFIG, DOCKER_CONFIG: BUILDX_CONFIG }
    const restore = storeProxyAddress(env, 'unix:///proxy', engine, t.fail)
    mkdirSync(defaults)
    writeFileSync(join(defaults, nameOf('unix:///proxy')), 'new')
    writeFileSync(current, '{"Key":"unix:///proxy"}')
    linkSync(current, `${current}.opened`)
    restore()
    t.same(readdirSync(defaults), [nameOf(engine.text)])
    t.same(
      [join(defaults, nameOf(engine.text)), current, `${current}.opened`].map((it) =>
        readFileSync(it, 'utf8'),
      ),
      ['new', '{"Key":"unix:///engine"}', '{"Key":"unix:///proxy"}'],
    )
  },
)
