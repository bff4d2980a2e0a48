// What Node can transfer is transferred, and a handle that is dropped is closed. The other end of a socket shows that.

import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { open } from 'node:fs/promises'
import { connect, createServer, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { transferableAbortController } from 'node:util'
import t from 'tap'
import { guarded, holder } from '../fixtures/handles.ts'
import { codeOf, PlainSystem, type Ref, transfer } from '../index.ts'

async function listen() {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return { server, port: Object(server.address()).port }
}

const { server, port } = await listen()
t.teardown(() => void server.close())

/** A marked socket, and what its other end has read when it is closed. */
async function connection(): Promise<[Socket, Promise<string>]> {
  const read = text(connect(port, '127.0.0.1'))
  const [socket] = await once(server, 'connection')
  return [transfer(socket), read]
}

/** Resolves when the handler runs, with the function that lets it end. */
async function block(ref: Pick<Ref, 'ask'>, ...handles: object[]) {
  const { port1, port2 } = new MessageChannel()
  const outcome = ref.ask.block(transfer(port2), ...handles).catch(codeOf)
  await once(port1, 'message')
  return () => {
    port1.postMessage('end')
    return outcome
  }
}

const REJECTING = { mailbox: { capacity: 1, overflow: 'reject' } } as const
type Drop = (socket: Socket, ref: Ref, system: PlainSystem) => Promise<unknown>

const DROPS: Record<string, Drop> = {
  "a tell's result": (socket, ref) => ref.tell.nested(socket),
  "a told stream's item": (socket, ref) => ref.tell.each(socket),
  'a result that cannot be sent': (socket, ref) => ref.ask.unsendable(socket),
  'an item that cannot be sent': (socket, ref) => Array.fromAsync(ref.ask.unsendableItem(socket)),
  async 'the items of a stream that is left'(socket, ref) {
    const stream = ref.ask.each(transfer(new ArrayBuffer(1)), socket)
    await stream.next()
    for (let turn = 0; turn < 3; turn++) await ref.ask.ping()
    await stream.return()
  },
  async 'the items of a stream that is aborted'(socket, ref) {
    const controller = new AbortController()
    const stream = ref.with({ signal: controller.signal }).ask.each(socket)
    for (let turn = 0; turn < 3; turn++) await ref.ask.ping()
    controller.abort()
    await stream.next()
  },
  async 'the return value of a stream that is left'(socket, ref) {
    const stream = ref.ask.last(socket)
    for (let turn = 0; turn < 3; turn++) await ref.ask.ping()
    await stream.return()
  },
  'a stashed ask that times out': (socket, ref) => ref.with({ timeout: 50 }).ask.wait(socket),
  async 'a stashed ask that is aborted'(socket, ref) {
    const controller = new AbortController()
    const asked = ref.with({ signal: controller.signal }).ask.wait(socket)
    await ref.ask.ping()
    controller.abort()
    await asked
  },
  async 'a stashed tell whose actor stops'(socket, ref, system) {
    await ref.tell.wait(socket)
    await system.stop(ref)
  },
  async 'a stashed tell at close'(socket, ref, system) {
    await ref.tell.wait(socket)
    await system.close()
  },
  async 'an ask that a full stash refuses'(socket, _, system) {
    const ref: Ref = await system.spawn(holder, 'small', { mailbox: { stashCapacity: 1 } })
    await ref.tell.wait()
    await ref.ask.wait(socket)
  },
  async 'a deferred answer after the timeout'(socket, ref) {
    await ref.ask.keep(socket)
    const controller = new AbortController()
    const asked = ref.with({ signal: controller.signal }).ask.defer().catch(codeOf)
    await ref.ask.ping()
    controller.abort()
    await asked
    await ref.ask.answerNext()
  },
  'a deferred answer whose handler throws': (socket, ref) => ref.ask.answerAndThrow(socket),
  async 'a late reply'(socket, ref) {
    const controller = new AbortController()
    const end = await block(ref.with({ signal: controller.signal }), socket)
    controller.abort()
    await end()
  },
  async 'a result after the timeout of close'(socket, ref, system) {
    const end = await block(ref, socket)
    await system.close({ timeout: 1 })
    await end()
  },
  async 'a result after the jobTimeout'(socket, _, system) {
    const pool: Ref = await system.pool(holder, 'pool', { size: 1, jobTimeout: 300 })
    const { port1, port2 } = new MessageChannel()
    await pool.ask.block(transfer(port2), socket).catch(codeOf)
    port1.postMessage('end')
  },
  async 'an ask that is aborted in the mailbox'(socket, ref) {
    const end = await block(ref)
    await ref.with({ timeout: 20 }).ask.keep(socket).catch(codeOf)
    await end()
  },
  'an ask whose signal has aborted': (socket, ref) =>
    ref.with({ signal: AbortSignal.abort() }).ask.keep(socket),
  async 'a tell to a full mailbox'(socket, _, system) {
    const ref: Ref = await system.spawn(holder, 'small', REJECTING)
    const end = await block(ref)
    await ref.tell.keep(socket).catch(codeOf)
    await end()
  },
  async 'a tell to a stopped actor'(socket, ref, system) {
    await system.stop(ref)
    await ref.tell.keep(socket)
  },
  async 'a tell after close'(socket, ref, system) {
    await system.close()
    await ref.tell.keep(socket)
  },
  async "a job that times out in a pool's queue"(socket, _, system) {
    const pool: Ref = await system.pool(holder, 'pool', { size: 1 })
    const end = await block(pool)
    await pool.with({ timeout: 20 }).ask.keep(socket).catch(codeOf)
    await end()
  },
  ...Object.fromEntries(
    ['forbidden', 'forbiddenStream', 'censored'].map((message): [string, Drop] => [
      `an interceptor refuses '${message}'`,
      async (socket, _, system) => {
        const ref: Ref = await system.spawn(guarded, 'a')
        const asked = ref.ask[message](socket)
        await (asked.next?.() ?? asked)
      },
    ]),
  ),
}

for (const workers of [0, 1]) {
  await t.test(`with ${workers} workers`, async (t) => {
    async function start() {
      const system = await PlainSystem.start({ workers })
      system.watch(() => {})
      const ref: Ref = await system.spawn(holder, 'a')
      return { system, ref, [Symbol.asyncDispose]: () => system.close() }
    }

    await t.test('a socket travels as an argument, a result, an item and a job', async (t) => {
      await using it = await start()
      const pool: Ref = await it.system.pool(holder, 'pool', { size: 1 })
      for (const ref of [it.ref, pool]) {
        const [socket, read] = await connection()
        const result = await ref.ask.echo(socket)
        const [item = {}] = await Array.fromAsync<object>(ref.ask.each(transfer(result)))
        await ref.ask.greet(item, transfer({ markedLater: true }, [item]))
        t.equal(await read, 'hello')
      }
    })

    await t.test('a server loses no connection while its message waits', async (t) => {
      await using it = await start()
      const { server, port } = await listen()
      const end = await block(it.ref)
      const served = it.ref.ask.serveOnce(transfer(server))
      const client = connect(port, '127.0.0.1')
      await once(client, 'connect')
      await end()
      await served
      t.equal(await text(client), 'hello')
    })

    await t.test('a server that is dropped frees its port', async (t) => {
      await using it = await start()
      const { server, port } = await listen()
      const end = await block(it.ref)
      const asked = it.ref.with({ timeout: 200 }).ask.keep(transfer(server)).catch(codeOf)
      const client = connect(port, '127.0.0.1').resume()
      const failed = once(client, 'error')
      await asked
      await end()
      t.match((await failed)[0].code, /^ECONN(RESET|REFUSED)$/)
    })

    await t.test('whatever Node can transfer needs transfer(), and arrives with it', async (t) => {
      await using it = await start()
      const handles = [
        await open(fileURLToPath(import.meta.url)),
        new MessageChannel().port1,
        new ReadableStream(),
        new WritableStream(),
        new TransformStream(),
        transferableAbortController().signal,
        (await listen()).server,
      ]
      class Holding {
        readonly handle: object
        constructor(handle: object) {
          this.handle = handle
        }
      }
      for (const handle of handles) {
        const { name } = handle.constructor
        await t.rejects(it.ref.ask.keep(new Holding(handle)), {
          code: 'ACTOR_NOT_ENCODABLE',
          message: new RegExp(`\\.handle is an instance of ${name}.*wrap it in transfer`),
        })
        const back = await it.ref.ask.echo(transfer(handle))
        t.equal(back.constructor.name, name)
        await it.ref.tell.echo(transfer(back))
      }
    })

    await t.test('a sender can pass a refused handle to another receiver', async (t) => {
      await using it = await start()
      const small: Ref = await it.system.spawn(holder, 'small', REJECTING)
      const end = await block(small)
      for (const way of ['ask', 'tell'] as const) {
        const [socket, read] = await connection()
        await small[way].keep(socket).catch(() => it.ref.ask.greet(socket))
        t.equal(await read, 'hello', way)
      }
      await end()

      const [socket, read] = await connection()
      await it.ref.ask.keep(socket)
      await it.ref.with({ timeout: 50 }).ask.defer().catch(codeOf)
      const second = it.ref.ask.defer()
      t.equal(await it.ref.ask.answerAny(), true)
      await it.ref.ask.greet(transfer(await second))
      t.equal(await read, 'hello')
    })

    await t.test('a handle that its handler or its sender still has stays open', async (t) => {
      await using it = await start()
      const { ask, tell } = it.ref
      const aborted = it.ref.with({ signal: AbortSignal.abort() })
      const ways: Record<string, (socket: Socket) => Promise<unknown>> = {
        'in the state': (socket) => tell.keepMarked(socket).then(ask.take).then(greet),
        'in a collection': (socket) =>
          tell.registerMarked(socket).then(ask.takeRegistered).then(greet),
        'stashed by a handler that throws': (socket) => ask.stashAndThrow(socket).catch(codeOf),
        'after an aborted ask': (socket) => aborted.ask.keep(socket).catch(() => ask.greet(socket)),
      }
      const greet = (socket: Socket) => ask.greet(transfer(socket))
      for (const [name, way] of Object.entries(ways)) {
        const [socket, read] = await connection()
        await way(socket).catch(codeOf)
        t.equal(await read, 'hello', name)
      }
    })

    for (const [name, drop] of Object.entries(DROPS))
      await t.test(`closed: ${name}`, async (t) => {
        await using it = await start()
        const [socket, read] = await connection()
        await drop(socket, it.ref, it.system).catch((error) => {
          if (error instanceof TypeError) throw error
        })
        t.equal(await read, '')
      })
  })
}

await t.test("a thread's death closes what it had, and what was on its way", async (t) => {
  await using system = await PlainSystem.start({ workers: 1 })
  system.watch(() => {})
  const ref: Ref = await system.spawn(holder, 'a')
  const [[stashed, first], [waiting, second]] = [await connection(), await connection()]
  await ref.tell.wait(stashed)
  void ref.tell.exit()
  await ref.tell.keep(waiting)
  t.same(await Promise.all([first, second]), ['', ''])
})

await t.test('files that are dropped do not end the process', async (t) => {
  const program = fileURLToPath(new URL('../fixtures/dropped-files.ts', import.meta.url))
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--expose-gc', program])
  t.same([status, `${stdout}`, `${stderr}`], [0, 'all closed\n', ''])
})
