// node checks.mjs FOLDER BOOTSTRAP EARLIER_PROJECT
import { Cluster } from 'actorlog'
import { drive, report } from '../../dist/driver/driver.js'
import { Rollout } from '../hosted-kafka/rollout.mjs'

const [folder, bootstrap, project] = process.argv.slice(2)
const [earlier, current] = [{ version: 1, project }, { version: 1 }]
const cluster = await Cluster.connect(bootstrap, { onEvent: () => {} })

function credit(member, at, idempotencyKey) {
  const args = [5, at % 2 === 0 ? { b: 1, a: 2 } : new Map([[1n, new Date(7)]])]
  return member.call('use', 'credit', `keyed-${at}`, idempotencyKey, args)
}

/** Both processes make the same calls. Six accounts lie in the partitions of both. */
async function keysAreShared(name) {
  const { all } = rollout.members
  const wrong = []
  for (let at = 0; at < 6; at++) {
    const members = at < 3 ? all : all.toReversed()
    const answers = []
    for (const member of members) answers.push(await credit(member, at, name))
    if (answers.some((answer) => answer !== 105 + 5 * keys.length))
      wrong.push(`keyed-${at}: ${answers}`)
  }
  // Each earlier key is still known, whichever release has stored it.
  for (const [round, key] of keys.entries())
    for (let at = 0; at < 6; at++) {
      const answer = await credit(all[at % 2], at, key)
      if (answer !== 105 + 5 * round) wrong.push(`keyed-${at} under '${key}': ${answer}`)
    }
  keys.push(name)
  report(`calls with a key are applied once: ${name}`, wrong)
}

const keys = []
// Release 0.2.0 carries no event time from one processor to the next.
const env = { SERVICE_GRACE: '8m' }
const options = { folder, bootstrap, env, carriesTime: false, admin: cluster, caller: cluster }
const rollout = await Rollout.start(options, [earlier, earlier])
const faults = {
  upgrade: (round) => rollout.replace(round % 2, current),
  rollback: (round) => rollout.replace(round % 2, earlier),
}
const AFTER_ROUNDS = {
  1: 'a current process beside an earlier one',
  3: 'an earlier process in the directory of a current one',
  4: 'earlier processes alone',
}
const settle = (done) => AFTER_ROUNDS[done] && keysAreShared(AFTER_ROUNDS[done])
await drive({ faults, schedule: ['upgrade', 'upgrade', 'rollback', 'rollback'], settle })
await rollout.finish()
report('no process has reported a failure', [...new Set(rollout.members.failures)])
process.exit()
