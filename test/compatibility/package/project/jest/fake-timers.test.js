// The timers and time limits of actors run in real time under the runner's fake timers.
const { actor, System } = require('actorlog/actors')

afterEach(() => {
  jest.useRealTimers()
})

test('the timers of actors ignore fake ones', async () => {
  jest.useFakeTimers({ doNotFake: ['setImmediate'] })
  const system = await System.start({ workers: 0 })
  const rung = Promise.withResolvers()
  const alarm = actor('alarm', {
    on: {
      set(_, delay) {
        this.after(delay, 'ring', delay)
      },
      ring: (_, delay) => rung.resolve(delay),
      hang: () => new Promise(() => {}),
    },
  })
  const ref = await system.spawn(alarm, 'a')
  await ref.ask.set('1h')
  jest.advanceTimersByTime(86_400_000)
  await ref.ask.set('5ms')
  expect(await rung.promise).toBe('5ms')
  await expect(ref.with({ timeout: '5ms' }).ask.hang()).rejects.toMatchObject({
    code: 'ACTOR_ASK_DEADLINE',
  })
  system.watch(() => {})
  await system.close({ timeout: '5ms' })
}, 60_000)
