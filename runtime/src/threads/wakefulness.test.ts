// When a thread waits awake, under a clock of the test's own.
import t from 'tap'
import { Wakefulness } from './wakefulness.ts'

/** Waits for a frame again and again, and counts the waits that it begins awake. */
function start(): (waits: number, gapMs: number) => number {
  const wakefulness = new Wakefulness()
  let now = 0
  wakefulness.afterTurn(now)
  return (waits, gapMs) => {
    let awake = 0
    for (let left = waits; left > 0; left--) {
      const isAwake = wakefulness.afterTurn(now)
      now += gapMs
      if (!isAwake) continue
      awake++
      wakefulness.afterLook(now, true)
    }
    return awake
  }
}

t.test('a thread stays awake only while frames come closely', async (t) => {
  const wait = start()
  t.equal(wait(1000, 0.02), 1000)
  t.equal(wait(1000, 1), 1)
})

t.test('a thread whose waits are in vain sleeps, and tries again now and then', async (t) => {
  const wait = start()
  t.equal(wait(255, 0.15), 8)
  t.equal(wait(2560, 0.15), 10)
  t.equal(wait(1000, 0.02), 1000)
  t.equal(wait(1, 0.15) + wait(1000, 0.02), 1001, 'the end of a burst costs no wake-up')
})

t.test('a wait ends under a clock that stands still', async (t) => {
  const wakefulness = new Wakefulness()
  wakefulness.afterTurn(0)
  let looks = 1
  while (wakefulness.afterLook(0, false)) looks++
  t.equal(looks, 200)
})
