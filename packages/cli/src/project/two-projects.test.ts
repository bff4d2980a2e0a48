// Two projects on one machine use neither each other's snapshots nor each other's schema ids.

import { once } from 'node:events'
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t, { containing } from 'tap'
import { CommandHome } from '../testing/command-line.ts'

t.setTimeout(300_000)

const CLI = fileURLToPath(new URL('../testing/program-main.ts', import.meta.url))
const START = 'start -d -n 1 -p auto --memory --schema-registry-port auto --topic'

const variables: NodeJS.ProcessEnv = {}
const home = new CommandHome(variables)
const run = (project: string, line: string, ...words: string[]) =>
  home.startIn(join(home.folder, project), ...line.split(' '), ...words).finished
const [ofShop, ofBlog] = await Promise.all(
  Object.entries({ shop: 'orders', blog: 'posts' }).map(async ([project, topic]) => {
    mkdirSync(join(home.folder, project))
    writeFileSync(join(home.folder, project, 'actorlog.config.yaml'), `name: ${project}`)
    await run(project, START, topic)
    return JSON.parse((await run(project, 'env --json')).stdout)
  }),
)

t.afterEach(() => {
  for (const name of Object.keys(variables)) delete variables[name]
})
t.teardown(async () => {
  await Promise.all([run('shop', 'stop --now'), run('blog', 'stop --now')])
  home.end()
})

t.test('a named snapshot serves the project that it was saved from', async (t) => {
  const { path } = JSON.parse((await run('shop', 'snapshot save seeded --json')).stdout)
  const refusal = { code: 2, stderr: /snapshot seeded belongs to the project shop, not to blog/ }
  t.match(await run('blog', 'snapshot save seeded'), refusal)
  t.match(await run('blog', 'snapshot restore seeded -y'), refusal)
  t.match(await run('blog', 'snapshot delete seeded'), refusal)
  variables['KAFKA_BROKERS'] = ofBlog.KAFKA_BROKERS
  t.match(await run('shop', 'snapshot save seeded'), refusal)
  variables['KAFKA_BROKERS'] = ofShop.KAFKA_BROKERS
  t.match(await run('shop', 'snapshot save seeded'), { code: 0 })
  delete variables['KAFKA_BROKERS']
  const restore = [process.execPath, CLI, 'snapshot', 'restore', 'seeded', '-y']
  t.match(await run('shop', 'exec -q -n 1 -p auto --', ...restore), { code: 0 }, 'under exec')
  t.match(await run('blog', 'snapshot restore -y --keep-others', path), { code: 0 }, 'by path')
  t.match((await run('blog', 'topic list')).stdout, /orders.*posts/s)
  t.match(await run('shop', 'snapshot delete seeded'), { code: 0 })
})

t.test('a project keeps its snapshots when it is moved, or gets a name', async (t) => {
  const [before, after] = [join(home.folder, 'before'), join(home.folder, 'after')]
  const snapshot = (project: string, ...words: string[]) =>
    run(project, 'exec -q -n 1 -p auto --', process.execPath, CLI, 'snapshot', ...words)
  mkdirSync(before)
  writeFileSync(join(before, 'package.json'), '{}')
  t.match(await snapshot('before', 'save', 'moved'), { code: 0 })
  t.match(await run('blog', 'snapshot delete moved'), { code: 2 })
  renameSync(before, after)
  t.match(await snapshot('after', 'save', 'moved'), { code: 0 }, 'moved')
  writeFileSync(join(after, 'actorlog.config.yaml'), 'name: after')
  t.match(await run('after', 'snapshot delete moved'), { code: 0 }, 'named')
})

t.test("produce writes no schema id of another cluster's registry", async (t) => {
  writeFileSync(join(home.folder, 'shop', 'text.avsc'), '"string"')
  writeFileSync(join(home.folder, 'shop', 'input'), '"r-1"\n')
  await run('shop', 'schema create refunds-value text.avsc --name blog')
  const produce = 'produce refunds --schema refunds-value --file input'
  variables['SCHEMA_REGISTRY_URL'] = ofBlog.SCHEMA_REGISTRY_URL
  t.match(await run('shop', produce), {
    code: 2,
    stderr: /SCHEMA_REGISTRY_URL points to the registry of cluster "blog".*cluster "shop"/,
  })
  t.match(await run('shop', 'console --console-host 127.0.0.1'), {
    code: 2,
    stderr: /SCHEMA_REGISTRY_URL points to the registry of cluster "blog"/,
  })
  t.match(await run('shop', produce, '--schema-registry', ofBlog.SCHEMA_REGISTRY_URL), {
    code: 0,
    stdout: containing('at offset 0'),
  })
  t.match(await run('shop', produce, '-b', ofBlog.KAFKA_BROKERS), { code: 0 })
  const foreign = createServer((_request, response) => response.writeHead(404).end())
  await once(foreign.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => foreign.close())
  variables['SCHEMA_REGISTRY_URL'] = `http://127.0.0.1:${(foreign.address() as AddressInfo).port}`
  t.match(await run('shop', produce), { code: 2, stderr: /points to the registry at http/ })
})

t.test('schema delete suggests only flags that it has', async (t) => {
  variables['KAFKA_BROKERS'] = ofBlog.KAFKA_BROKERS
  const { stderr } = await run('shop', 'schema delete x-value -y')
  t.match(stderr, /-y --name shop.*-y --name blog/s)
  t.notMatch(stderr, / -b\b/)
})
