// Runs generated programs of actors, and judges what became of each message. It prints each violation with its seed.
//
//   node test/dist/messages/judge-main.js --from 1 --seeds 2000     on virtual threads
//   --real              on real threads
//   --plant NAME        with a bug of planted-bugs.ts, until it is found
//   --verbose           prints the plan and the account of each seed that fails
import { setImmediate } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { createAccount, entriesOf } from './account.ts'
import { History } from './history.ts'
import { type Plan, planOf } from './plan.ts'
import { PLANTED_BUGS } from './planted-bugs.ts'
import { violationsOf } from './rules.ts'
import { THREAD_ENDED } from './virtual-node/thread.ts'
import { type Verdict, VirtualRunner } from './virtual-run.ts'

const { values: flags } = parseArgs({
  options: {
    from: { type: 'string', default: `${Math.floor(Math.random() * 1e9)}` },
    seeds: { type: 'string', default: '100' },
    real: { type: 'boolean', default: false },
    plant: { type: 'string' },
    verbose: { type: 'boolean', default: false },
  },
})
const strays: string[] = []
for (const event of ['unhandledRejection', 'uncaughtException']) {
  process.on(event, (error: unknown) => {
    if (error !== THREAD_ENDED) strays.push(`${event}: ${Object(error).stack ?? error}`)
  })
}

async function runOnRealThreads(plan: Plan): Promise<Verdict> {
  const { runProgram } = await import('./program.ts')
  const account = createAccount()
  await runProgram(plan, account)
  const entries = entriesOf(account)
  return { violations: violationsOf(new History(plan, entries)), entries }
}

async function judge(): Promise<void> {
  const checkout = fileURLToPath(new URL('../../..', import.meta.url))
  const bug = flags.plant === undefined ? undefined : PLANTED_BUGS[flags.plant]
  if (flags.plant !== undefined && (bug === undefined || flags.real))
    throw new Error(`--plant takes a name of planted-bugs.ts, and no --real.`)
  const runner = flags.real ? undefined : new VirtualRunner(checkout, bug && [bug])
  const [from, count] = [Number(flags.from), Number(flags.seeds)]
  let failed = 0
  for (let seed = from; seed < from + count; seed++) {
    const plan = planOf(seed, { isVirtual: !flags.real })
    const { violations, entries } = runner?.run(seed, plan) ?? (await runOnRealThreads(plan))
    // Node reports unhandled rejections between callbacks.
    await setImmediate()
    const all = [...violations, ...strays.splice(0).map((text) => ({ rule: 'no-crash', text }))]
    if (all.length === 0) continue
    failed++
    if (flags.verbose) {
      const { messages, ...rest } = plan
      for (const line of [rest, ...messages, ...entries]) console.log(JSON.stringify(line))
    }
    for (const { rule, text } of all) console.log(`seed ${seed} ${rule}: ${text}`)
    if (all.some(({ rule }) => rule === bug?.rule)) return
  }
  console.log(`seeds from ${from}: ${count - failed} passed, ${failed} failed`)
  process.exitCode = failed === 0 ? 0 : 1
}

judge().catch((error: unknown) => {
  console.error(error)
  process.exit(2)
})
