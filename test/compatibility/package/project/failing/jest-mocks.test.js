// Mocks and a reset of the modules cost no test its facts.
jest.mock('path')
jest.mock('chalk', () => ({}))
process.env = {}

describe('an earlier copy of actorlog', () => {
  require('actorlog/test').useCluster({ brokers: 1 })
  test('passes', () => {})
})
jest.resetModules()
require('./tests.cjs')(globalThis, require('actorlog/test'))
