// `exec --testcontainers --no-cluster`, and the facts that its fixture gets for each test.
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { CommandHome } from '../testing/commands.ts'
import { Docker } from './fixtures/docker.ts'

const home = new CommandHome()
const docker = await Docker.start(home.folder, '--no-cluster', '--fixture')
t.teardown(async () => {
  await docker.end()
  home.end()
})

async function call(method: string, path: string, token = docker.env['ACTORLOG_TOKEN']) {
  const headers = { authorization: `Bearer ${token}` }
  return await (await fetch(`${docker.env['ACTORLOG_URL']}/v1/${path}`, { method, headers })).text()
}
const send = (container: string, topic: string) =>
  docker.sh(container, `echo a | kafka-console-producer --bootstrap-server :9092 --topic ${topic}`)

t.test('no variable names a cluster', async (t) => {
  t.same(
    Object.keys(docker.env).filter((name) => name.includes('KAFKA')),
    [],
  )
})

t.test('the path of the socket suits a URL, whatever the temporary folder is', async (t) => {
  for (const name of ['a b', '100%', 'é']) {
    const other = await Docker.start(
      mkdtempSync(join(home.folder, name)),
      '--no-cluster',
      '--fixture',
    )
    t.match(other.env['DOCKER_HOST'], /^(unix|npipe):\/\/[\w/.-]+$/)
    t.equal(other.env['ACTORLOG_DOCKER_HOST'], other.env['DOCKER_HOST'])
    t.equal((await other.call('GET /_ping')).status, 200)
    t.notMatch(await other.end(), /cannot read the path/)
  }
})

t.test('--relay-stderr has the lines on stdout, and the last ones on stderr', async (t) => {
  const relaying = await Docker.start(home.folder, '--no-cluster', '--fixture', '--relay-stderr')
  t.match(relaying.relayed, [/^actorlog {2}Testcontainers finds actorlog at .*\n$/])
  await relaying.call('POST /containers/create', { Image: 'postgres:17' })
  await eventually(() => relaying.relayed.length > 1)
  const said = await relaying.end()
  t.match(relaying.relayed.slice(1), [/^warning: .*postgres:17/])
  t.match(said, /^warning: .*postgres:17.*\nactorlog {2}stopped: .*\n$/)
})

t.test('a test gets what has happened since its mark, also in a removed container', async (t) => {
  const [shared, earlier] = [await docker.run(), await docker.run()]
  await send(shared, 'before')
  await send(earlier, 'earlier')
  await docker.call(`DELETE ${earlier}?force=1`)
  await call('POST', 'mark')
  const own = await docker.run()
  await send(shared, 'during')
  await send(own, 'own')
  await docker.call(`DELETE ${own}?force=1`)
  const { records, incomplete, facts, history } = JSON.parse(await call('GET', 'facts?history=all'))
  t.same([records, incomplete], [2, null])
  for (const items of [facts, history.events])
    t.same([...new Set(items.flatMap(({ topic }: { topic?: string }) => topic ?? []))].sort(), [
      'during',
      'own',
    ])
  t.match(await call('GET', 'facts', 'wrong'), /NOT_ALLOWED/)
  t.match(await docker.end(), /stopped: .* 4 records/)
})
