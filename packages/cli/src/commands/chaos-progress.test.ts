// The progress of `chaos run`, on a terminal and in a log.
import { stripVTControlCharacters } from 'node:util'
import t from 'tap'
import { RunDisplay } from './chaos-progress.ts'

function displayOn(isTTY: boolean) {
  const [written, clock] = [[] as string[], { ms: 0 }]
  const stderr = { isTTY, write: (text: unknown) => written.push(`${text}`) > 0, once: () => {} }
  const display = new RunDisplay({ stderr, env: { NO_COLOR: '1' } }, false, () => clock.ms)
  return { written, clock, display }
}

const progress = (done: number) => ({ step: 'backlog', done, trials: 62, leftMs: 40_000 })

t.test('a terminal shows the notices and the last events, and is left empty', async (t) => {
  const { written, display } = displayOn(true)
  display.event(0, 'no pass \u001b[2J', true)
  for (const step of 'abcde') display.event(1_500, `step ${step}`)
  display.progress(progress(12))
  const [notice, ...rest] = stripVTControlCharacters(written.at(-1) ?? '').split('\n')
  t.match(notice, /no pass \P{Cc}+2J$/u)
  t.same(rest, [
    ...[...'cde'].map((it) => `   1.5 s  step ${it}`),
    '  12 of 62 trials done, about 40 seconds left',
  ])
  display.clear()
  const all = written.join('')
  t.equal(all.split('\n').length, all.split('\u001b[A').length)
  t.ok(all.endsWith('\r\u001b[J'))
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
