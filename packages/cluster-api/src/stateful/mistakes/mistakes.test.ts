// Each ordinary mistake, in each kind of definition, gives the right result or a message with the mistake and its cure.
// biome-ignore-all lint/suspicious/noExplicitAny: one driver runs every kind.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { isDeepStrictEqual } from 'node:util'
import { BroadcastChannel, receiveMessageOnPort } from 'node:worker_threads'
import { searchSize } from '@actorlog/assert/long-tests'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { type Call, inputOf, KINDS, type Kind, ROWS, type Row } from '../fixtures/mistakes.ts'

const CALLS: Call[] = [
  ['ada', 'tea'],
  ['bob', 'milk'],
]

/** A thread needs a module that exports the definition. This one also passes on the thread's warnings. */
async function definitionIn(folder: string, kind: Kind, name: string, row: number) {
  const file = join(folder, `${name}.${row}.mjs`)
  writeFileSync(
    file,
    `import { BroadcastChannel, isMainThread } from 'node:worker_threads'
    import { define, ROWS } from ${JSON.stringify(new URL('../fixtures/mistakes.ts', import.meta.url))}
    if (!isMainThread) process.emitWarning = (text) => {
      const channel = new BroadcastChannel('mistakes')
      channel.postMessage(text)
      channel.close()
    }
    export const basket = define('${kind}', '${name}', ROWS[${row}], import.meta.url)`,
  )
  const { basket } = await import(pathToFileURL(file).href)
  if (basket instanceof Error) throw basket
  return basket
}

/** Makes the row's calls, and returns Bob's items. */
async function shop(
  cluster: Cluster,
  system: any,
  kind: Kind,
  basket: any,
  row: Row,
  signal: AbortSignal,
) {
  const calls = row.calls?.() ?? CALLS
  const input = inputOf(basket.name)
  if (kind === 'processor') {
    await cluster.admin.createTopics(input, { ifNotExists: true })
    await using producer = cluster.producer()
    await producer.sendAll(
      input,
      calls.map(([key, value]) => ({ key, value })),
    )
  }
  const job = ['entity', 'workflow', 'processor'].includes(kind) && (await system.run(basket))
  const refs: Record<string, any> = {}
  const refOf = (id: string) => {
    if (kind === 'pool') return system.pool(basket, id, { size: 1 })
    return job ? system[kind](basket, id) : system.spawn(basket, id)
  }
  try {
    if (kind === 'processor') {
      await cluster.until.lag(basket.name, 0, { signal })
      return (await job.get('bob'))?.items
    }
    for (const [id, item] of calls) {
      refs[id] ??= await refOf(id)
      const call = kind === 'workflow' ? refs[id].start(item) : refs[id].ask.add(item)
      row.afterCall?.(item)
      const answer = await call
      const reply = kind === 'workflow' ? (await refs[id].result()).reply : answer
      row.afterReply?.(reply)
    }
    return kind === 'workflow' ? (await refs['bob'].result()).items : await refs['bob'].ask.items()
  } finally {
    if (job) await job[Symbol.asyncDispose]()
    else for (const ref of Object.values(refs)) await system.stop(ref)
  }
}

function verdictOf(row: Row, kind: Kind, items: unknown, messages: string[]) {
  const isRight = row.right !== null && isDeepStrictEqual(items, row.right ?? ['milk'])
  if (messages.length === 0) return isRight ? 'ok' : `SILENT: ${JSON.stringify(items)}`
  const isNamed = messages.some((it) => row.message?.test(it)) && !row.mustBeRight?.includes(kind)
  return isNamed ? 'ok' : `UNFIT: ${messages[0]}`
}

t.setTimeout(600_000)
t.test('the table of mistakes', { timeout: 600_000 }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'mistakes-'))
  const channel: any = new BroadcastChannel('mistakes')
  const messages: string[] = []
  const { emitWarning } = process
  process.emitWarning = (text) => void messages.push(`${text}`)
  channel.onmessage = ({ data }: any) => messages.push(data)
  t.teardown(() => {
    process.emitWarning = emitWarning
    channel.close()
    rmSync(folder, { recursive: true })
  })
  await using cluster = await Cluster.start()
  for (const workers of [0, 1]) {
    await using system = await System.start({ workers, cluster })
    let failure = new AbortController()
    let name = ''
    system.watch((event) => {
      if (!('error' in event) || !event.name.includes(name)) return
      messages.push(Object(event.error).message)
      failure.abort()
    })
    for (const [index, row] of ROWS.entries()) {
      // The short run gives the threads every seventh row.
      if (workers > 0 && index % searchSize(7, 1) !== 0) continue
      for (const kind of KINDS.filter((each) => row.except?.[each] === undefined)) {
        messages.length = 0
        name = `${kind}-${index}-${workers}`
        failure = new AbortController()
        let items: unknown
        try {
          for (const version of row.isUpgrade ? [-1, index] : [index]) {
            const basket = await definitionIn(folder, kind, name, version)
            items = await shop(cluster, system, kind, basket, row, failure.signal)
          }
        } catch (error) {
          messages.push(Object(error).message)
        }
        for (let it = receiveMessageOnPort(channel); it; it = receiveMessageOnPort(channel))
          messages.push(it.message)
        const verdict = verdictOf(row, kind, items, messages)
        t.equal(verdict, 'ok', `${row.name}: ${kind}, ${workers} threads: ${verdict}`, {
          diagnostic: false,
        })
      }
    }
  }
})
