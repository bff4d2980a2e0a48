// Containers end with the test process that has named them to Ryuk.
import { once } from 'node:events'
import { connect } from 'node:net'
import t from 'tap'
import { Docker } from './fixtures/docker.ts'
import { ryukChoices } from './ryuk-choices.ts'

const home = t.testdir({
  '.testcontainers.properties': 'ryuk.container.image=acme/reaper:1',
  'pom.xml': '<project/>',
  shop: {
    src: {
      test: {
        resources: {
          'testcontainers.properties': Buffer.from(
            '# f\xfcr CI\r\nryuk.container.image = acme/cleaner\\:2\r\n',
            'latin1',
          ),
        },
      },
    },
  },
})
const docker = await Docker.start(home, '--fixture')
t.teardown(() => docker.end())

const idle = (Labels: object, more = {}) =>
  docker.run({ Cmd: ['sleep', 'infinity'], Labels, ...more })
const statuses = (...paths: string[]) =>
  Promise.all(paths.map(async (it) => (await docker.call(`GET ${it}/json`)).status))

function startRyuk(timeout: string, Image = 'testcontainers/ryuk:0.14.0') {
  return docker.run({
    Image,
    Env: [`RYUK_RECONNECTION_TIMEOUT=${timeout}`],
    HostConfig: { PublishAllPorts: true, Privileged: true, Binds: ['/none:/var/run/docker.sock'] },
  })
}

async function client(ryuk: string, line: string) {
  const socket = connect(await docker.hostPort(ryuk, 8080), '127.0.0.1')
  socket.write(line)
  return { socket, answer: String(await once(socket, 'data')) }
}

t.test('what the filters select ends after the last client', async (t) => {
  const ryuk = await startRyuk('1ms')
  const first = await client(ryuk, 'label=tool%3Dtrue&label=session%3Da\n')
  const second = await client(ryuk, '\nlabel=session=b\r\n')
  t.same([first.answer, second.answer], ['ACK\n', 'ACK\n'])
  const all = [
    await idle({ tool: 'true', session: 'a' }),
    await idle({ session: 'b' }),
    await idle({ tool: 'true' }),
  ]
  await docker.call('POST /networks/create', { Name: 'own', Labels: { session: 'b' } })
  await once(first.socket.end(), 'close')
  t.match(await docker.sh(ryuk, 'df -P'), /^0 Filesystem/)
  t.same(await statuses(...all), [200, 200, 200])
  second.socket.resetAndDestroy()
  t.equal((await docker.call(`POST ${ryuk}/wait`)).text, '{"StatusCode":0}')
  t.same(await statuses(...all), [404, 404, 200])
  t.equal((await docker.call('GET /networks/own')).status, 404)
})

t.test("the next run gets a killed run's port at once, and a stop removes the rest", async (t) => {
  const ryuk = await startRyuk('1h0m0s')
  const { socket } = await client(ryuk, 'label=session=c\n')
  const all = [await idle({ session: 'c' }), await idle({ session: 'c' })] as const
  const port = await docker.hostPort(all[0])
  await once(socket.end(), 'close')
  // Node's library joins the Ryuk that still runs, and takes over its session.
  await client(ryuk, 'label=session=c\n')
  const next = await idle({}, { HostConfig: { PortBindings: { 9092: [{ HostPort: `${port}` }] } } })
  t.same([await docker.hostPort(next), await statuses(...all)], [port, [404, 200]])
  await docker.call(`POST ${ryuk}/stop`)
  t.same(await statuses(...all, next), [404, 404, 200])
})

t.test("Go's named container stays for reuse, until its name is created again", async (t) => {
  const ryuk = await startRyuk('1ms')
  const { socket } = await client(ryuk, 'label=session=d\n')
  const Labels = { session: 'd', 'org.testcontainers.lang': 'go' }
  const create = async () =>
    (await docker.call('POST /containers/create?name=shared', { Image: 'apache/kafka', Labels }))
      .status
  t.same([await create(), await create()], [201, 409])
  const unnamed = await idle(Labels)
  socket.end()
  await docker.call(`POST ${ryuk}/wait`)
  t.same(await statuses('/containers/shared', unnamed), [200, 404])
  t.same([await create(), await create()], [201, 409])
})

t.test("the user's image of Ryuk counts, and so does the choice to have none", async (t) => {
  for (const image of ['mirror.example/ryuk:0.5.1', 'acme/reaper:1', 'acme/cleaner:2'])
    t.equal((await client(await startRyuk('1h', image), 'label=none\n')).answer, 'ACK\n')
  t.equal(
    docker.env['TESTCONTAINERS_RYUK_DISABLED'],
    process.env['TESTCONTAINERS_RYUK_DISABLED'] || 'false',
  )
  t.same(
    ryukChoices({ RYUK_CONTAINER_IMAGE: 'a/b@sha256:0' }, new Map([['ryuk.disabled', 'true']]), {}),
    {
      declared: { 'a/b': 'testcontainers/ryuk' },
      env: { TESTCONTAINERS_RYUK_DISABLED: 'true' },
    },
  )
})

t.test('a suite with renamed images gets Ryuk only on request', async (t) => {
  const kafka = { 'acme/mirror:kafka': 'apache/kafka' }
  for (const [env, images, disabled] of [
    [{}, {}, 'false'],
    [{}, kafka, 'true'],
    [{}, { ...kafka, 'acme/mirror:reaper': 'testcontainers/ryuk:0.11.0' }, 'false'],
    [{ RYUK_CONTAINER_IMAGE: 'acme/reaper' }, kafka, 'false'],
    [{ TESTCONTAINERS_RYUK_DISABLED: 'false' }, kafka, 'false'],
  ] as const)
    t.equal(ryukChoices(env, new Map(), images).env.TESTCONTAINERS_RYUK_DISABLED, disabled)
})

t.test("a declared image of Ryuk ends the search of the project's folders", async (t) => {
  const image = '--testcontainers-image=acme/declared=testcontainers/ryuk'
  const other = await Docker.start(home, '--no-cluster', '--fixture', image)
  const create = async (Image: string) =>
    (await other.call('POST /containers/create', { Image })).status
  t.same([await create('acme/declared:1'), await create('acme/cleaner:2')], [201, 400])
  await other.end()
})

t.test('exec says nothing of Ryuk', async (t) => {
  const said = await docker.end()
  t.match(said, /stood in for .*apache\/kafka/)
  t.notMatch(said, /ryuk/i)
})
