// Runs generated programs of actors in each placement, and judges them. It prints each violation with its seed.
//
//   node test/src/messages/judge-main.ts --from 1 --seeds 2000     on virtual threads
//   --kind NAME         only the programs of 'delivery', 'life' or 'rooms'
//   --placement NAME    only 'caller', 'worker' or 'several'
//   --real              on real threads
//   --checkout PATH     judges another built checkout
//   --plant NAME        with a bug of planted-bugs.ts, until it is found
//   --verbose           prints the plan and the account of each run that fails
import { realpathSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { createAccount, entriesOf } from './account.ts'
import { KINDS, type Kind } from './kinds.ts'
import { differencesOf, PLACEMENTS, type Placement, type Results } from './placement.ts'
import { PLANTED_BUGS } from './planted-bugs.ts'
import { compileProduct } from './product.ts'
import type { Violation } from './rules.ts'
import type { Program, Subject, Verdict } from './subject.ts'
import type { Modules } from './virtual-node/modules.ts'
import { THREAD_ENDED } from './virtual-node/thread.ts'
import { runOnVirtualThreads } from './virtual-run.ts'

const REAL_RUN_MS_MAX = 120_000

const { values: flags } = parseArgs({
  options: {
    from: { type: 'string' },
    seeds: { type: 'string', default: '100' },
    kind: { type: 'string' },
    placement: { type: 'string' },
    real: { type: 'boolean', default: false },
    checkout: { type: 'string' },
    plant: { type: 'string' },
    verbose: { type: 'boolean', default: false },
  },
})
const strays: (Violation & { readonly origin: unknown })[] = []
for (const event of ['unhandledRejection', 'uncaughtException']) {
  process.on(event, (error: unknown, origin: unknown) => {
    if (error !== THREAD_ENDED)
      strays.push({ rule: 'no-crash', origin, text: `${event}: ${Object(error).stack ?? error}` })
  })
}

/** All names, or the name that a flag has chosen. */
function chosen<Name extends string>(names: readonly Name[], flag: string | undefined): Name[] {
  const found = names.filter((name) => (flag ?? name) === name)
  if (found.length === 0) throw new Error(`'${flag}' is none of: ${names.join(', ')}.`)
  return found
}

function giveUp(error: unknown): never {
  console.error(error)
  process.exit(2)
}

async function runOnRealThreads(
  url: URL,
  subject: Subject,
  account: SharedArrayBuffer,
  seed: number,
): Promise<Verdict> {
  const program: Program = await import(url.href)
  const timer = setTimeout(giveUp, REAL_RUN_MS_MAX, `seed ${seed} ends: the program hangs`)
  await program.runProgram(subject.plan, account)
  clearTimeout(timer)
  return subject.judge(entriesOf(account))
}

async function judgeProgram(
  { program, subjectOf }: Kind,
  seed: number,
  modules: Modules | undefined,
): Promise<Violation[]> {
  const found: Violation[] = []
  const runs = new Map<Placement, Results>()
  for (const placement of chosen(PLACEMENTS, flags.placement)) {
    const subject = subjectOf(seed, placement, { isVirtual: !flags.real })
    const account = createAccount()
    const { violations, results, isOrphan } =
      modules === undefined
        ? await runOnRealThreads(program, subject, account, seed)
        : runOnVirtualThreads(program, subject, account, { modules, seed })
    // Node reports unhandled rejections between callbacks.
    await setImmediate()
    const all = [...violations, ...strays.splice(0).filter(({ origin }) => !isOrphan?.(origin))]
    if (flags.verbose && all.length > 0) {
      for (const [name, part] of Object.entries({ ...subject.plan, entry: entriesOf(account) }))
        for (const line of [part].flat()) console.log(name, JSON.stringify(line))
    }
    found.push(...all.map(({ rule, text }) => ({ rule, text: `${text} (${placement})` })))
    runs.set(placement, results)
  }
  return [...found, ...differencesOf(runs)]
}

async function judge(): Promise<void> {
  if (flags.real && (flags.plant ?? flags.checkout) !== undefined)
    throw new Error('--plant and --checkout work only without --real.')
  chosen(Object.keys(PLANTED_BUGS), flags.plant)
  const bug = PLANTED_BUGS[flags.plant ?? '']
  const kinds = chosen(['delivery', 'life', 'rooms'] as const, flags.kind ?? bug?.kind)
  const checkout = realpathSync(flags.checkout ?? new URL('../../..', import.meta.url))
  const programs = kinds.map((kind) => KINDS[kind].program)
  const modules = flags.real ? undefined : compileProduct(checkout, programs, bug ? [bug] : [])
  const [from, count] = [Number(flags.from ?? Math.floor(Math.random() * 1e9)), Number(flags.seeds)]
  if (!Number.isInteger(from) || !Number.isInteger(count) || count < 1)
    throw new Error('--from takes an integer, and --seeds an integer above 0.')
  // A run that is interrupted must be repeatable too.
  if (flags.from === undefined) console.log(`the first seed is ${from}`)
  const failed = new Set<number>()
  for (let seed = from; seed < from + count; seed++) {
    for (const kind of kinds) {
      const violations = await judgeProgram(KINDS[kind], seed, modules)
      for (const { rule, text } of violations) console.log(`seed ${seed} ${rule}: ${kind}: ${text}`)
      if (violations.length > 0) failed.add(seed)
      if (violations.some(({ rule }) => rule === bug?.rule)) return
    }
  }
  console.log(`seeds from ${from}: ${count - failed.size} passed, ${failed.size} failed`)
  process.exitCode = failed.size === 0 ? 0 : 1
}

judge().catch(giveUp)
