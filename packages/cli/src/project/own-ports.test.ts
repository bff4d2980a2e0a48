// The ports of several checkouts and projects, and of their tests.

import { once } from 'node:events'
import { mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import t, { containing, type Test } from 'tap'
import { CommandHome } from '../testing/command-line.ts'

t.setTimeout(300_000)

const NODE = ['--', process.execPath, '-p', 'process.env.KAFKA_BROKERS']

function folders(t: Test) {
  const home = new CommandHome()
  t.teardown(async () => {
    for (const { name } of JSON.parse((await home.run('status', '--all', '--json')).stdout))
      await home.run('stop', '--now', '--name', name)
    home.end()
  })
  return (name: string, text: string) => {
    const folder = join(realpathSync.native(home.folder), name)
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'actorlog.config.yaml'), `brokers: 1\n${text}`)
    const run = (...words: string[]) => home.startIn(folder, ...words).finished
    const start = async (...words: string[]) => {
      const { stdout, stderr } = await run('start', '-d', '--json', ...words)
      if (stdout === '') throw new Error(stderr)
      const { name, bootstrapServers, url, schemaRegistryUrl } = JSON.parse(stdout)
      const ports = [bootstrapServers, url, schemaRegistryUrl].flatMap((it) => it ?? [])
      return { name, ports: ports.map((it) => Number(it.split(':').at(-1))) }
    }
    return { folder, run, start }
  }
}

t.test(
  'one file gives each checkout its own cluster, and the same ports at each start',
  async (t) => {
    const checkout = folders(t)
    // The first block is taken, and the search goes on from there.
    const server = createServer().listen(0, '127.0.0.1')
    t.teardown(() => void server.close())
    await once(server, 'listening')
    const from = Math.min((server.address() as AddressInfo).port, 60_000)
    const text = `name: shop\nperCheckout: true\nschemaRegistry: true\nport: ${from}`
    const [a, b, c] = [checkout('a', text), checkout('b', text), checkout('c', text)]
    const [first, second] = await Promise.all([a.start(), b.start()])
    t.match([first, second], [{ name: /^shop-[0-9a-f]{6}$/ }, { name: /^shop-[0-9a-f]{6}$/ }])
    t.not(first.name, second.name)
    for (const { ports } of [first, second]) {
      const [port = 0] = ports
      t.same(ports, [port, port + 50, port + 51])
      t.equal((port - from) % 100, 0)
    }
    t.match(await a.run('exec', ...NODE), { code: 0, stderr: containing('configured by') })
    await Promise.all([a.run('stop'), b.run('stop')])
    const third = await c.start()
    t.equal(new Set([first, second, third].map(({ ports }) => ports[0])).size, 3)
    t.same(await b.start(), second)
    t.same(await a.start(), first)
    await a.run('stop')
    rmSync(a.folder, { recursive: true, maxRetries: 10 })
    t.same((await checkout('d', text).start()).ports, first.ports, 'a removed checkout frees them')
    await b.run('stop')
    await b.run('purge', '-y')
    t.same((await checkout('e', text).start()).ports, second.ports, 'and so does a purge')
  },
)

t.test('perCheckout is refused where it cannot keep checkouts apart', async (t) => {
  const checkout = folders(t)
  const named = 'name: shop\nperCheckout: true'
  for (const [text = '', why] of [
    ['perCheckout: true', 'perCheckout needs a name'],
    ['name: shop\nperCheckout: yes', 'perCheckout must be true or false'],
    [
      `${named}\nschemaRegistry: 8081`,
      'schemaRegistry has a fixed port, which perCheckout cannot give each checkout: write schemaRegistry: true',
    ],
    [`${named}\nadvertise: kafka:9092`, 'advertise has a fixed port'],
    [
      `${named}\nproperties: { listeners: "PLAINTEXT://:9092" }`,
      'properties.listeners has a fixed',
    ],
  ]) {
    const stderr = containing(`actorlog.config.yaml: ${why}`)
    t.match(await checkout('a', text).run('start', '-d'), { code: 2, stderr })
  }
})

t.test("the error for a port of the user's own cluster names it, and the cures", async (t) => {
  const project = folders(t)
  const { ports } = await project('shop', 'name: shop').start('-p', 'auto', '--schema-registry')
  const [port, consolePort, registry] = ports.map(String) as [string, string, string]
  const shop = project('shop', `name: shop\nport: ${port}\nschemaRegistry: ${registry}`)
  const bank = project('bank', 'name: bank')
  const refusal = (taken: string, flag: string) => ({
    code: 8,
    stderr: new RegExp(
      `port ${taken} is in use by cluster "shop" of the project .*shop .*perCheckout.*${flag} auto.*stop --name shop`,
      's',
    ),
  })
  t.match(await shop.run('exec', ...NODE), refusal(port, 'exec --port'))
  t.match(await bank.run('start', '-d', '--port', port), refusal(port, '--port'))
  for (const [flag, taken] of [
    ['--console-port', consolePort],
    ['--schema-registry-port', registry],
  ] as const)
    t.match(await bank.run('start', '-d', '-p', 'auto', flag, taken), refusal(taken, flag))
  t.match(await shop.run('exec', '--port', 'auto', ...NODE), { code: 0 }, 'the cure works')
  const { code, stdout } = await shop.run('exec', '--fixture')
  t.equal(code, 0, 'a fixture hands its addresses on, so it takes other ports')
  t.not(JSON.parse(stdout).KAFKA_BROKERS, `localhost:${port}`)
})
