// Users copy a program of a guide, point it at a cluster that lasts, and start it again. So each runs twice: connected
// to one cluster, or on one data directory if it needs a cluster of its own.
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { WITH_LINKS } from '@actorlog/assert/wine-limits'
import { Cluster } from 'actorlog'
import t from 'tap'
import { pages } from './pages.ts'
import { FILE, newProject } from './project.ts'

const GUIDE = /^(README|packages\/actorlog\/README|docs\/[\w-]+)\.md$/
const START = /Cluster\.start\((?:\{ (.*?) \})?\)/
/** It takes broker 1 out of the cluster for good. */
const ONCE = ['replace-broker.mjs']

for (const { path, blocks } of pages().filter((it) => GUIDE.test(it.path))) {
  const files = blocks.flatMap(({ text }) => {
    const name = FILE.exec(text)?.[1]
    return name === undefined ? [] : { name, text }
  })
  for (const { name, text } of files.filter((it) => START.test(it.text) && !ONCE.includes(it.name)))
    t.test(`${path}: ${name}`, { ...WITH_LINKS }, async (t) => {
      const parent = mkdtempSync(join(tmpdir(), 'actorlog-docs-'))
      t.teardown(() => rmSync(parent, { recursive: true, force: true }))
      const folder = newProject(parent)
      for (const file of files) writeFileSync(join(folder, file.name), file.text)

      const options = START.exec(text)?.[1] ?? 'brokers: 1'
      const brokers = /^brokers: (\d)$/.exec(options)?.[1]
      const canConnect = brokers !== undefined && !text.includes('cluster.actors')
      await using cluster = canConnect
        ? await Cluster.start({ brokers: Number(brokers), port: 'auto' })
        : undefined
      const lasting = cluster
        ? `Cluster.connect('${cluster.bootstrapServers}')`
        : `Cluster.start({ ${options}, storage: 'durable', dir: 'data' })`
      writeFileSync(join(folder, name), text.replace(START, lasting))

      const env = { ...process.env, NODE_OPTIONS: '', ACTORLOG_HOME: join(folder, 'home') }
      // Some programs end in good order at SIGTERM.
      const limits = { timeout: 120_000, killSignal: 'SIGKILL' } as const
      for (const turn of ['the first time', 'again'])
        await t.resolves(
          promisify(execFile)(process.execPath, [name], { cwd: folder, env, ...limits }),
          turn,
        )
    })
}
