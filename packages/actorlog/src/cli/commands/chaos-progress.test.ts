// The progress of `chaos run`, on a terminal and in a log.
import t from 'tap'
import { RunDisplay } from './chaos-progress.ts'

function displayOn(isTTY: boolean) {
  const [written, clock] = [[] as string[], { ms: 0 }]
  const stderr = { isTTY, write: (text: unknown) => written.push(`${text}`) > 0, once: () => {} }
  const display = new RunDisplay({ stderr, env: { NO_COLOR: '1' } }, false, () => clock.ms)
  return { written, clock, display }
}

const progress = (done: number) => ({ step: 'backlog', done, trials: 62, leftMs: 40_000 })

t.test('a terminal has one line of progress, which an event replaces', async (t) => {
  const { written, display } = displayOn(true)
  display.progress(progress(12))
  display.event(1_500, 'step \u001b[2J')
  t.equal(written[0], '\r\u001b[K  12 of 62 trials done, about 40 seconds left')
  t.equal(written[1], '\r\u001b[K')
  t.match(written[2], /^ {3}1\.5 s {2}step \P{Cc}+\n$/u)
})

t.test('a log gets a line every 15 s, and none while no trial ends', async (t) => {
  const { written, clock, display } = displayOn(false)
  for (; clock.ms < 600_000; clock.ms += 1_000)
    display.progress(progress(Math.min(40, clock.ms / 1_000)))
  t.same(
    written.map((line) => line.trim()),
    [15, 30, 40].map((done) => `${done} of 62 trials done, about 40 seconds left`),
  )
})
