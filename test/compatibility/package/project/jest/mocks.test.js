// useCluster loads nothing under the mocks of a test file, and leaves its matchers alone.
jest.mock('path')
jest.mock('util', () => ({ promisify: () => jest.fn() }))
jest.mock('chalk', () => ({ green: (text) => text }))
expect.extend({ toBeCloseTo: (a, b) => ({ pass: Math.abs(a - b) < 1 }) })

const { useCluster, withCluster } = require('actorlog/test')

const cluster = useCluster({ brokers: 1 })

test('the cluster stores a record', async () => {
  expect((await cluster.producer().send('orders', { value: 'paid' })).offset).toBe(0n)
})

test('a replaced matcher stays replaced', () => expect(1.5).toBeCloseTo(1))

describe('with a spy on the clock', () => {
  beforeEach(() => void jest.spyOn(Date, 'now').mockReturnValue(Date.parse(new Date())))
  afterEach(() => jest.restoreAllMocks())
  useCluster({ brokers: 1 })

  test('the hooks do not call the spy', () => expect(Date.now).not.toHaveBeenCalled())
})

test('an error has its facts after the test has mocked all modules', async () => {
  const body = withCluster({ brokers: 1 }, async (own) => {
    await own.producer().send('unread', { value: 'paid' })
    jest.enableAutomock()
    throw new Error('its own')
  })
  await expect(body()).rejects.toThrow(/^its own.*"unread" reached no consumer/s)
})
