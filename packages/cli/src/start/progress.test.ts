// `start -d` and `stop` wait for as long as the cluster makes progress, and show it.
import { mock } from 'node:test'
import t from 'tap'
import { Cutoff } from '../cutoff.ts'
import { ProgressWatch, startingText, stoppingText, withProgress } from './progress.ts'

const NONE = { logsToOpen: 0, logsOpened: 0, logsToClose: 0, logsClosed: 0, bytesRead: 0 }

t.beforeEach(() => mock.timers.enable({ apis: ['setTimeout', 'setInterval'] }))
t.afterEach(() => mock.timers.reset())

function watching(globals: { limitMs?: number; json?: boolean; quiet?: boolean } = {}) {
  const written: string[] = []
  const stderr = { isTTY: true, write: (text: string) => written.push(text) > 0 }
  const cutoff = new Cutoff({ interrupted: new AbortController().signal }, 30_000)
  const given = { json: false, quiet: false, limitMs: undefined, ...globals }
  return { cutoff, written, watch: new ProgressWatch({ stderr } as never, given, cutoff) }
}

t.test('the limit counts from the last progress, and a repeated line is none', async (t) => {
  const { cutoff, watch, written } = watching()
  for (let opened = 1; opened <= 5; opened++) {
    mock.timers.tick(29_000)
    watch.heard(`${opened} opened`)
  }
  mock.timers.tick(29_000)
  watch.heard('5 opened')
  t.equal(cutoff.isReached, false)
  mock.timers.tick(1_000)
  t.equal(
    cutoff.error(`not ready${watch.standing}`).message,
    'timed out after 30000 ms without progress: not ready (5 opened)',
  )
  t.match(written[0], /1 opened$/)
})

t.test('--timeout limits the whole command, whatever the progress', async (t) => {
  const { cutoff, watch } = watching({ limitMs: 30_000 })
  mock.timers.tick(29_000)
  watch.heard('1 opened')
  mock.timers.tick(1_000)
  t.equal(cutoff.error('not ready').message, 'timed out after 30000 ms: not ready')
})

t.test('--json and --quiet wait as long, and show nothing', async (t) => {
  for (const flag of ['json', 'quiet']) {
    const { cutoff, watch, written } = watching({ [flag]: true })
    mock.timers.tick(29_000)
    watch.heard('1 opened')
    mock.timers.tick(29_000)
    t.same([cutoff.isReached, written], [false, []])
    cutoff.end()
  }
})

t.test('the cluster reports only changes, and only until its work is over', async (t) => {
  const texts = [undefined, 'a', 'a', 'b', 'c']
  const told: string[] = []
  let finish = (): void => {}
  const work = new Promise<void>((resolve) => {
    finish = resolve
  })
  const reporting = withProgress(
    work,
    () => texts.shift(),
    (text) => told.push(text),
  )
  for (let look = 0; look < 4; look++) mock.timers.tick(500)
  finish()
  await reporting
  mock.timers.tick(500)
  t.same(told, ['a', 'b'])
})

t.test('the texts', async (t) => {
  t.equal(startingText({ ...NONE, bytesRead: 1000 }), undefined)
  t.equal(
    startingText({ ...NONE, logsOpened: 7, logsToOpen: 9, bytesRead: 3.5 * 2 ** 20 }),
    'starting: 7 of 9 logs opened, 3 MiB read',
  )
  const before = { ...NONE, logsToClose: 3, logsClosed: 3 }
  t.equal(stoppingText(before, before), 'stopping: moving leaders')
  t.equal(
    stoppingText({ ...NONE, logsToClose: 12, logsClosed: 5 }, before),
    'stopping: 2 of 9 logs closed',
  )
})
