// node checks.mjs FOLDER BOOTSTRAP MANUAL PROCESSES ROUNDS
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster } from 'actorlog'
import { drive, report, say } from '../../src/driver/driver.ts'
import { aclsFor } from './acls.mjs'
import { backlogUnderQuota, eachKind, ownTopics } from './kinds.mjs'
import { Rollout } from './rollout.mjs'

const [folder, bootstrap, manual, processes, rounds] = process.argv.slice(2)
const saslOf = (username) => ({ mechanism: 'PLAIN', username, password: `${username}-secret` })
const connect = (user) => Cluster.connect(bootstrap, { sasl: saslOf(user), onEvent: () => {} })
const users = ['admin', 'app', 'caller', 'slow']
const [admin, app, caller, slow] = await Promise.all(users.map(connect))

const PREFIXES = ['least', 'forbidden']
await admin.admin.createAcls([
  ...aclsFor(manual, 'app', {
    'Run a kind': ['account', ...PREFIXES.map((prefix) => `${prefix}-counter`)],
    'Run a processor': [
      { name: 'clean', inputs: ['orders'] },
      { name: 'count', inputs: ['checked-orders'] },
      ...PREFIXES.map((prefix) => ({ name: `${prefix}-words`, inputs: [`${prefix}-lines`] })),
    ],
    'Run durable actors': PREFIXES.map((prefix) => `${prefix}-journal`),
    'Use `this.send`': ['transfers', 'checked-orders', 'totals'],
  }),
  ...aclsFor(manual, 'caller', { 'Call a kind': ['account'] }),
  ...aclsFor(manual, 'slow', {
    'Run a processor': [{ name: 'render', inputs: ['ids'] }],
    'Use `this.send`': ['pages'],
  }),
])
const rates = (bytes) => ({ producer_byte_rate: bytes, consumer_byte_rate: 4 * bytes })
await admin.admin.alterQuotas({ user: 'app' }, rates(1_000_000))
await admin.admin.alterQuotas({ user: 'slow' }, rates(40_000))

/** Or the checks below would prove nothing. */
async function refusals() {
  const create = (cluster, topic) => () => cluster.admin.createTopics({ name: 'refused', ...topic })
  const calls = [
    ['POLICY_VIOLATION', create(admin, { config: { 'segment.bytes': 16 * 1024 * 1024 } })],
    ['POLICY_VIOLATION', create(admin, { replicas: 1 })],
    ['TOPIC_AUTHORIZATION_FAILED', create(app, {})],
  ]
  const wrong = []
  for (const [wanted, call] of calls) {
    const code = await call().then(
      () => 'success',
      (error) => error.code,
    )
    if (code !== wanted) wrong.push(`${code} in place of ${wanted}`)
  }
  return wrong
}

const checked = (name, check) =>
  check.then(
    (wrong) => report(name, wrong),
    (error) => report(name, [error.message]),
  )

await checked(
  'the cluster refuses small segments, one replica, and topics without an ACL',
  refusals(),
)
await checked('an entity, a processor and a durable actor run', eachKind('least', admin, app))
// It waits for most of its time.
const backlog = checked('a backlog passes under a quota', backlogUnderQuota(admin, slow))

const flags = ['--user', 'app', '--password', 'app-secret']
const rollout = await Rollout.start(
  { folder, bootstrap, admin, caller, flags, sasl: saslOf('app'), env: { SERVICE_TIMEOUT: '50s' } },
  Array.from({ length: processes }, () => ({ version: 1 })),
)
await drive({
  faults: {
    upgrade: () => rollout.replaceAll({ version: 2 }),
    async rollback() {
      await rollout.replaceAll({ version: 1 })
      await rollout.addLoad().progress()
      const { held } = await rollout.describe()
      const name = `after a rollback the old code answers, while ${held} accounts wait for the new one`
      report(name, held > 0 ? [] : ['no account waits'])
    },
  },
  schedule: 1 + 2 * Number(rounds),
})
await rollout.finish()
const { calls } = rollout
const seen = new Set()
const repeated = calls.filter((call) => seen.has(call) || !seen.add(call))
report(`none of ${calls.length} outside calls is repeated`, repeated)
if (repeated.length > 0) say([...new Set(rollout.members.failures)].slice(0, 20).join('\n'))
await backlog

writeFileSync(join(folder, 'forbidden'), '')
await checked('they also run where segment.bytes is forbidden', eachKind('forbidden', admin, app))
await checked('our topics have three replicas, and keep what they must', ownTopics(admin))
process.exit()
