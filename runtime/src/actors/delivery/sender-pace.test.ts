// The pace of awaited tells of 1 MiB, in a time that the test moves.
import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { simulatedDoors } from '../scheduling/simulated-doors.ts'
import { SenderPace } from './sender-pace.ts'

const MIB = 1024 * 1024

/** The most messages in flight within a minute, if the receiver finishes one every `everyMs`. */
async function mostInFlight(everyMs: number): Promise<number> {
  let now = 0
  let timer: { at: number; due: () => void } | undefined
  const doors = simulatedDoors({
    clock: { now: () => now, timestamp: () => now },
    timer(ms, due) {
      timer = { at: now + ms, due }
      return () => {
        timer = undefined
      }
    },
  })
  const bytes = new SenderPace(doors)
  let [inFlight, most] = [0, 0]
  const send = async () => {
    while (now < 60_000) {
      bytes.add(MIB)
      most = Math.max(most, ++inFlight)
      await bytes.after(Promise.resolve())
    }
  }
  void send()
  while (now < 60_000) {
    await setImmediate()
    now += 100
    if (now % everyMs === 0) {
      inFlight--
      bytes.remove(MIB)
    }
    if (timer !== undefined && timer.at <= now) timer.due()
  }
  bytes.release()
  await setImmediate()
  return most
}

t.test('a quick receiver has 32 MiB and one message', async (t) => {
  t.equal(await mostInFlight(100), 33)
})

t.test('a slow receiver gets more only until it has shown its pace', async (t) => {
  t.equal(await mostInFlight(2300), 34)
})

t.test('a receiver that waits for the sender does not stop it', async (t) => {
  t.equal(await mostInFlight(Number.POSITIVE_INFINITY), 33 + (29 * 30) / 2)
})
