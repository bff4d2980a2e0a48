// Ordinary scripts and test files, as users of the releases have written them. A script ends at its first failing line.
// Each record has a value `record-of-NAME`, by which it is found afterwards.

export const START = 'actorlog start -d --brokers 1 --port auto --json'
const STOP = 'actorlog stop --json'
const produce = (topic) => `echo record-of-script | actorlog produce ${topic} --json`
const consume = (topic) => `actorlog consume ${topic} -o :end -f '%v\\n'`
const PRODUCE_OLD = `echo '{"value":"record-of-script","timestamp":'$((($(date +%s) - 7200) * 1000))'}' | actorlog produce old --ndjson --json`

const jestFile = (mock) => `${mock}
const cluster = require('actorlog/test').useCluster({ brokers: 1 })
test('sends', async () => {
  expect((await cluster.producer().send('orders', { value: 'paid' })).offset).toBe(0n)
})
`

export const SCRIPTS = {
  'start, test, stop, purge': {
    lines: [START, produce('mine'), STOP, 'actorlog purge --yes --json'],
  },
  'clean up its own topic': {
    lines: [
      `${START} --if-not-running`,
      'actorlog topic create mine --json',
      'actorlog config set -t mine retention.ms=100000 --json',
      'actorlog topic delete mine --yes --json',
    ],
  },
  'delete a topic that the neighbor has too': {
    lines: [
      `${START} --if-not-running --topic orders`,
      'actorlog topic delete orders --yes --json',
    ],
  },
  'start and reset': { lines: [`${START} --if-not-running`, 'actorlog reset --yes --json'] },
  'stop, and start in memory': {
    lines: ['actorlog stop --if-running --json', `${START} --memory`, STOP],
  },
  'stop and purge': { lines: ['actorlog stop --if-running --json', 'actorlog purge --yes --json'] },
  'use what runs': {
    lines: ['actorlog status --json', consume('orders'), 'actorlog reset --yes --json'],
  },
  'open old data by its name': {
    lines: [
      `${START} --name kept --no-config`,
      `${PRODUCE_OLD} --name kept`,
      `${STOP} --name kept`,
      `${START} --name kept`,
      'actorlog topic list --name kept --json',
      STOP,
    ],
  },
  'exec on a directory': {
    files: { 'produce.sh': PRODUCE_OLD },
    lines: [
      'actorlog exec --brokers 1 --no-config --dir data -- bash produce.sh',
      'actorlog exec --brokers 1 --dir data -- actorlog topic list --json',
    ],
  },
  exec: { lines: ['actorlog exec --brokers 1 -- actorlog topic describe from-file --json'] },
  'Jest with mocks': {
    files: {
      'mocks.test.js': jestFile(`jest.mock('path')
jest.mock('chalk', () => ({ green: (text) => text }))
jest.mock('util', () => ({ promisify: () => jest.fn() }))
jest.mock('fs', () => ({ readFileSync: jest.fn() }))`),
    },
    lines: ['jest --runInBand --testTimeout 120000 --no-watchman --cacheDirectory "$HOME/jest"'],
  },
}
