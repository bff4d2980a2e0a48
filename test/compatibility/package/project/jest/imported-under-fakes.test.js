// As with `fakeTimers: { enableGlobally: true }`: the fakes are on during the import, and off in the test.
jest.useFakeTimers()
const { actor, System, workflow } = require('actorlog/actors')
const { withSystem } = require('actorlog/test')

beforeEach(() => {
  jest.useRealTimers()
})

test('a timer fires, and the system closes', async () => {
  const system = await System.start({ workers: 0 })
  const rung = Promise.withResolvers()
  const alarm = actor('alarm', {
    start() {
      this.after('5ms', 'ring')
    },
    on: { ring: () => rung.resolve('rung') },
  })
  await system.spawn(alarm, 'a')
  expect(await rung.promise).toBe('rung')
  await system.close()
}, 20_000)

test('withSystem refuses fake timers, and runs once they are off', async () => {
  const body = withSystem({}, ({ advance }) => advance('1h'))
  for (const fakes of [
    { doNotFake: ['setImmediate'] },
    { doNotFake: ['setImmediate', 'performance'] },
    {},
  ]) {
    jest.useFakeTimers(fakes)
    await expect(body()).rejects.toThrow('Fake timers are on')
  }
  jest.useRealTimers()
  await body()
}, 20_000)

test('a workflow ends', async () => {
  const double = workflow('double', { partitions: 1, run: async (count) => 2 * count })
  await withSystem({ run: [double] }, async ({ system }) => {
    const run = system.workflow(double, 'a')
    await run.start(21)
    expect(await run.result()).toBe(42)
  })()
}, 20_000)
