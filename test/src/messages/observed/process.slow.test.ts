// What needs a process of its own: when a program ends by itself, and what works under fake timers.
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import t from 'tap'

async function outputOf(program: string, ...args: (string | number)[]): Promise<string> {
  const path = fileURLToPath(new URL(`./fixtures/${program}.ts`, import.meta.url))
  const { stdout } = await promisify(execFile)(process.execPath, [path, ...args.map(String)], {
    timeout: 60_000,
    env: { ...process.env, FORCE_COLOR: '0' },
  })
  return stdout.trim().split('\n').join(', ')
}

for (const [ending, workers, worker, handled, outcome] of [
  ['tells', 0, 0, 5000, 'none'],
  ['timer', 0, 0, 1, 'none'],
  ['stopped timer', 0, 0, 0, 'none'],
  ['restart', 0, 0, 1, 'none'],
  ['stash', 0, 0, 0, 'none'],
  ['open ask', 0, 0, 0, 'ACTOR_ASK_DEADLINE'],
  ['running handler', 0, 0, 1, 'kept alive'],
  ['idle worker', 1, 1, 0, 'kept alive'],
  ['close', 1, 0, 0, 'none'],
] as const) {
  t.test(`the process lives for as long as there is work: ${ending}`, async (t) => {
    t.equal(
      await outputOf('exit-main', ending, workers, worker),
      `${handled} handled, outcome ${outcome}`,
    )
  })
}

for (const workers of [0, 1])
  t.test(`timers ignore fake ones, with ${workers} workers`, async (t) => {
    t.equal(
      await outputOf('ignored-fakes-main', workers),
      'after a fake day 0, rang, ACTOR_ASK_DEADLINE, stopped, closeTimedOut',
    )
  })

for (const workers of [0, 1])
  t.test(`fake ticks hold up nothing, with ${workers} workers`, async (t) => {
    t.equal(await outputOf('fake-ticks-main', workers), 'actor pool')
  })

for (const moment of ['import', 'start'])
  t.test(`a deadline reaches a worker, with a fake hrtime at the ${moment}`, async (t) => {
    t.equal(await outputOf('fake-hrtime-main', moment), 'answered')
  })

t.test('a fake setImmediate holds up the actors until it fires', async (t) => {
  t.equal(await outputOf('fake-immediate-main'), 'held 0, released 1')
})

for (const [fakes, moment, workers, worker] of [
  ['timeouts', 'import', 1, 1],
  ['timeouts', 'start', 0, 0],
  ['timeouts', 'messages', 1, 0],
  ['immediates', 'start', 1, 1],
  ['immediates', 'messages', 1, 1],
  ['ticks', 'import', 0, 0],
  ['clock', 'import', 0, 0],
  ['clock', 'messages', 0, 0],
] as const) {
  t.test(
    `fake ${fakes} from before the ${moment}, on worker ${worker} of ${workers}`,
    async (t) => {
      const timers = fakes === 'clock' ? 'early 0, due 1, ACTOR_ASK_DEADLINE, ' : ''
      t.equal(
        await outputOf('fake-timers-main', fakes, moment, workers, worker),
        `sum 5000, fair true, ${timers}closed`,
      )
    },
  )
}
