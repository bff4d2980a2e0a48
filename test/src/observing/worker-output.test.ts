// What a handler prints on a worker thread.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import t from 'tap'

t.setTimeout(120_000)

function run(body: string) {
  const program = `
    import { System } from '${import.meta.resolve('actorlog/actors')}'
    import { car } from '${new URL('./observed.ts', import.meta.url)}'
    const system = await System.start({ workers: 1, blockedTimeout: '3s' })
    system.watch(() => {})
    const ref = await system.spawn(car, 'a')
    ${body}
    await system.close()`
  const options = { maxBuffer: 100e6, timeout: 100_000 }
  return promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], options)
}

t.test('is printed although the handler then blocks its thread', async (t) => {
  const { stdout, stderr } = await run('await ref.ask.printThenSpin(5000).catch(() => {})')
  t.equal(stdout, Array.from({ length: 5000 }, (_, at) => `line ${at + 1}\n`).join(''))
  t.equal(stderr, 'last\n')
})

t.test('slows down a writer that heeds `drain`, while the main thread is behind', async (t) => {
  const { stdout, stderr } = await run(`
    process.stdout.cork()
    const flooded = ref.ask.flood(20_000)
    while ((await system.inspect()).actors[0].status !== 'running');
    console.error(process.stdout.writableLength < 2e6)
    process.stdout.uncork()
    console.error((await flooded) > 0)`)
  t.same([stdout.length, stderr], [20e6, 'true\ntrue\n'])
})

t.test('is printed although its thread exits while the main thread is behind', async (t) => {
  const { stdout } = await run(`
    process.stdout.cork()
    await ref.ask.printThenExit(5000).catch(() => {})
    process.stdout.uncork()`)
  t.equal(stdout.length, 5e6)
})

t.test('is printed although its thread blocks while the main thread is behind', async (t) => {
  const { stdout } = await run(`
    process.stdout.cork()
    await ref.ask.printMuchThenSpin(5000).catch(() => {})
    process.stdout.uncork()`)
  t.equal(stdout.length, 5e6)
})

t.test(
  'is printed although a job outlasts its limit while the main thread is behind',
  async (t) => {
    const { stdout, stderr } = await run(`
    const pool = await system.pool(car, 'garage', { size: 1, jobTimeout: '2s' })
    const died = new Promise((resolve) => system.watch((it) => it.type === 'workerDied' && resolve(it)))
    process.stdout.cork()
    void pool.tell.printMuchThenSpin(3000)
    console.error(/printMuchThenSpin/.test((await died).stack))
    process.stdout.uncork()`)
    t.same([stdout.length, stderr], [3e6, 'true\n'])
  },
)

t.test('keeps its order beside the callback of an earlier write', async (t) => {
  const { stdout } = await run(`
    await ref.ask.printInCallback()
    await ref.ask.slow(1)`)
  t.equal(stdout, 'ABC')
})

t.test('does not keep the event loop from turning', async (t) => {
  const { stderr } = await run(`
    console.error(await ref.ask.letsLoopTurn('callback'), await ref.ask.letsLoopTurn('drain'))`)
  t.equal(stderr, 'true true\n')
})

t.test('stays bounded for an endless writer, when its thread ends or closes', async (t) => {
  const { stderr } = await run(`
    process.stdout.cork()
    await ref.ask.pumpThenSpin().catch(({ code }) => console.error(code))
    await ref.ask.pump()
    await system.close()
    console.error(process.stdout.writableLength < 3e6)
    process.stdout.uncork()`)
  t.equal(stderr, 'ACTOR_DEAD\ntrue\n')
})

t.test('is all handed over by `close`, although nobody reads it yet', async (t) => {
  const { stdout, stderr } = await run(`
    const { write } = process.stdout
    process.stdout.write = (bytes, ...rest) => {
      if (Buffer.isBuffer(bytes) && bytes.length === 0) console.error('an empty write')
      return write.call(process.stdout, bytes, ...rest)
    }
    process.stdout.cork()
    await ref.ask.print(5000)
    await system.close()
    process.stdout.uncork()`)
  t.same([stdout.length, stderr], [5e6, ''])
})
