// A client of the proxy sees the images and containers that it has asked for.
import { hostname } from 'node:os'
import t, { containing } from 'tap'
import { proxied } from './fixtures/proxied.ts'

const KAFKA = 'apache/kafka:4.0.0'
const IMAGE = `/images/${KAFKA}/json`
const ID = 'com.docker.compose.image'
const SERVICE = { 'com.docker.compose.service': 'kafka' }
const VOTER = ['KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:1,2@b:1']
const REPLACED = { Id: 'r', Image: 'own:1', Labels: { 'actorlog.replaced-image': KAFKA } }
const filters = (values: object): URLSearchParams =>
  new URLSearchParams({ filters: JSON.stringify(values) })

t.test("an image that the engine has gets the engine's answer", async (t) => {
  const answer = '{"Id":"sha256:kafka", "Size":9223372036854775807}'
  const { client } = await proxied(t, [], { [IMAGE]: answer })
  t.equal(String(await client.read('GET', IMAGE)), answer)
})

t.test('the image of a kept container is missing and pulled as without us', async (t) => {
  const { client, seen } = await proxied(t, [], {
    '/containers/json': [{ Id: 'k', Image: 'sha256:untagged' }],
    '/containers/k/json': { Config: { Image: `docker.io/${KAFKA}` } },
  })
  t.equal(await client.image(KAFKA), undefined)
  await client.read('POST', `/images/create?fromImage=${KAFKA}`)
  t.equal(seen.at(-1)?.route, `POST /images/create?fromImage=${KAFKA}`)
})

t.test('an old container does not cause the pull of an image that the engine has', async (t) => {
  const { client } = await proxied(t, [], {
    [IMAGE]: { Id: 'sha256:kafka' },
    '/containers/json': [{ Id: 'k', Image: KAFKA }],
    '/images/create': 500,
  })
  t.same(await client.json('POST', `/images/create?fromImage=${KAFKA}`), {
    status: `Status: Image is up to date for ${KAFKA}`,
  })
})

t.test('a kept container is labeled with the id of the image that was pulled for it', async (t) => {
  let image: object | number = 404
  const Manifests = [false, true].map((it) => ({
    ID: `sha256:${it}`,
    Kind: 'image',
    Available: it,
  }))
  const { client, create } = await proxied(t, [], {
    [`${IMAGE}?manifests=1`]: { Manifests },
    [IMAGE]: () => image,
    '/images/create'() {
      image = { Id: 'sha256:kafka' }
      return {}
    },
  })
  const body = { Image: KAFKA, Env: VOTER, Labels: { [ID]: 'sha256:own' } }
  t.same((await create(body)).Labels, { [ID]: 'sha256:kafka' })
  await client.read('GET', `${IMAGE}?manifests=1`)
  t.same((await create(body)).Labels, { [ID]: 'sha256:true' })
})

t.test(
  'Compose leaves a replaced container only under exec, and unless it is to be kept',
  async (t) => {
    const answers = { [IMAGE]: { Id: 'sha256:kafka' } }
    const Labels = { ...SERVICE, [ID]: 'sha256:kafka' }
    const Config = await (await proxied(t, [], answers)).create({ Image: KAFKA, Labels })
    t.equal(Config.Labels?.[ID], 'sha256:own')
    const inspect = async (kept: string[]): Promise<unknown> => {
      const { client } = await proxied(t, kept, { ...answers, '/containers/r/json': { Config } })
      return await client.json('GET', '/containers/r/json')
    }
    t.same(await inspect([]), {
      Image: 'sha256:kafka',
      Config: { ...Config, Image: KAFKA, Labels },
    })
    t.match(await inspect(['kafka']), { Config: { Labels: { [ID]: '' } } })
  },
)

t.test('a pull that was left out is made once for the kept containers', async (t) => {
  let pulls = 0
  const { client, create } = await proxied(t, [], {
    [IMAGE]: () => ({ Id: `sha256:${pulls}` }),
    '/images/create': () => ({ pulls: ++pulls }),
  })
  await client.read('POST', `/images/create?fromImage=${KAFKA}`)
  t.equal(pulls, 0)
  const body = { Image: KAFKA, Env: VOTER, Labels: { [ID]: 'sha256:0' } }
  const labels = [(await create(body)).Labels, (await create(body)).Labels]
  t.same(labels, [{ [ID]: 'sha256:1' }, { [ID]: 'sha256:1' }])
})

t.test("Compose hands a replaced container's volume on", async (t) => {
  const { client } = await proxied(t, [], {
    [IMAGE]: { Config: { Volumes: { '/data': {} } } },
    '/containers/json': [REPLACED],
  })
  t.same((await client.image(KAFKA))?.Config?.Volumes, { '/data': {}, '/var/lib/actorlog': {} })
})

t.test("a container that inherits a kept one's anonymous volume keeps its image", async (t) => {
  const anonymous = 'a'.repeat(64)
  for (const [Source, Image, wanted] of [
    [anonymous, KAFKA, KAFKA],
    [anonymous, 'own:0', 'own:1'],
    ['shop_certificates', KAFKA, 'own:1'],
  ] as const) {
    const { create, warnings } = await proxied(t, [], {
      [IMAGE]: { Id: 'sha256:kafka' },
      '/containers/json': (query) => (query.get('filters')?.includes(Source) ? [{ Id: 'k' }] : []),
      '/containers/k/json': { Name: '/old', Config: { Image } },
    })
    t.equal((await create({ Image: KAFKA, HostConfig: { Mounts: [{ Source }] } })).Image, wanted)
    t.equal(
      /runs as it is, because it inherits a volume of old/.test(`${warnings}`),
      wanted === KAFKA,
    )
  }
})

t.test('a container from before exec is named once, with --docker-keep', async (t) => {
  const { client, warnings } = await proxied(t, [], {
    '/containers/json': [{ Id: 'k', Image: KAFKA }],
    '/containers/k/json': { Id: 'k', Name: '/shop', Config: { Image: KAFKA, Labels: SERVICE } },
  })
  await client.containers()
  t.same(warnings, [])
  await client.containers({ label: ['com.docker.compose.project=shop'] })
  t.match(warnings, [/^kafka .* exists already.* its data; .* --docker-keep kafka$/])
  await client.read('POST', '/containers/k/start')
  t.equal(warnings.length, 1)
})

t.test(
  'a filter by image finds a replaced container only by the image that was asked for',
  async (t) => {
    const app = { Id: 'a', Image: 'node' }
    const { client } = await proxied(t, [], {
      '/images/node/json': { Id: 'sha256:node' },
      '/containers/json': (query) =>
        /apache/.test(query.get('filters') ?? '') ? [] : [REPLACED, app],
    })
    t.same(await client.containers({ ancestor: [KAFKA] }), [
      { Id: 'r', Image: KAFKA, ImageID: 'sha256:own', Labels: {} },
    ])
    t.same(await client.containers({ ancestor: { node: true } }), [app])
  },
)

t.test('events name the image that was asked for, and are filtered by it', async (t) => {
  const line = (from: string, labels: object = {}): string =>
    `${JSON.stringify({ Type: 'container', Actor: { Attributes: { ...labels, image: from } }, from, timeNano: 0 }).replace(':0}', ':1799059200123456789}')}\n`
  const other = line('own:1', { 'actorlog.replaced-image': 'bitnami/kafka' })
  const { client, seen } = await proxied(t, [], {
    '/events': line('own:1', REPLACED.Labels) + other + line(KAFKA),
  })
  const events = await client.read('GET', `/events?${filters({ image: ['apache/kafka'] })}`)
  t.equal(String(events), line(KAFKA).repeat(2))
  t.equal(seen[0]?.route, `GET /events?${filters({ image: ['apache/kafka', 'own'] })}`)
})

t.test('an image whose pull was left out can be removed, once no container has it', async (t) => {
  let containers = [REPLACED]
  const { client } = await proxied(t, [], {
    '/containers/json': () => containers,
    [`/images/${KAFKA}`]: 404,
  })
  const remove = (): Promise<unknown> => client.json('DELETE', `/images/${KAFKA}`)
  await client.read('POST', `/images/create?fromImage=${KAFKA}`)
  await t.rejects(remove(), /^conflict: .* container r is using/)
  containers = []
  t.same(await remove(), [{ Untagged: KAFKA }])
  t.same([await remove(), await client.image(KAFKA)], [undefined, undefined])
})

t.test('our image is built again after a prune', async (t) => {
  const { create } = await proxied(t, [], { '/images/own:1/json': 404 })
  const { Labels } = await create({ Image: KAFKA, Labels: { [ID]: 'sha256:own' } })
  t.equal(Labels?.[ID], 'sha256:rebuilt')
})

const LINUX = { skip: process.platform !== 'linux' }

t.test("only Compose as root gets the proxy's socket", LINUX, async (t) => {
  let seesOurPath = true
  const { client, engine, create, warnings } = await proxied(t, [], {
    '/images/docker/json': {},
    '/images/wrapped/json': { Config: { Entrypoint: ['gosu', 'app'] } },
    '/info': { Name: hostname() },
    '/containers/create': (_, body) => (seesOurPath || !body.includes('"bind"') ? {} : 400),
  })
  const HostConfig = { Binds: ['/a:/a', `${engine.address.text}:/docker.sock:rw,z`] }
  const Labels = { 'org.testcontainers': 'true' }
  const compose = { Image: 'docker', Env: ['COMPOSE_FILE=a'], Labels, HostConfig }
  const Mounts = [{ Type: 'bind', Source: client.address.text, Target: '/run/actorlog-proxy.sock' }]
  const Binds = ['/a:/a', `${client.address.text}:/docker.sock:rw,z`]
  t.same((await create(compose)).HostConfig, { Binds, Mounts })
  const run = {
    Image: 'docker',
    AttachStdout: true,
    HostConfig: { ...HostConfig, AutoRemove: true },
  }
  for (const Cmd of [['/bin/docker-compose'], ['docker', 'compose', 'up']])
    t.same((await create({ ...run, Cmd })).HostConfig, { AutoRemove: true, Binds, Mounts })
  const ryuk = { ...compose, Image: 'testcontainers/ryuk:0.11.0' }
  t.same([await create(ryuk), warnings], [ryuk, []])
  for (const body of [
    { Image: 'docker', HostConfig },
    { ...compose, User: '1000' },
    { ...run, Cmd: ['setpriv', '--reuid', '1000', 'docker-compose'] },
    { ...run, Cmd: ['docker', 'ps'] },
    { ...run, Cmd: ['docker-compose'], AttachStdout: false },
  ])
    t.same(await create(body), body)
  seesOurPath = false
  t.same(await create(compose), compose)
  t.match(warnings, [containing('withLocalCompose(true)')])
  seesOurPath = true
  const wrapped = { ...run, Image: 'wrapped', Cmd: ['docker-compose'] }
  t.same(await create(wrapped), wrapped)
})
