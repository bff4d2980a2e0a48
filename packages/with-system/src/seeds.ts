// Runs a test without faults and then for each seed, and says how to repeat the run that fails.

import { mkdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { ActorlogError } from '@actorlog/client'
import { DATE_OR_INSTANT, type DateOrInstant, epochMsOf } from '@actorlog/io-interfaces'
import {
  checkKeys,
  checkProviders,
  invalid,
  limitOf,
  messageOf,
  storableLimit,
} from '@actorlog/runtime/actors'
import { drawFaults, TEST_FAULTS } from './draw-faults.ts'
import type { RunGlobals } from './guarded-turns.ts'
import type { SystemTest, SystemTestOptions } from './system-test.ts'
import { type RunResult, type RunSettings, TestRun } from './test-run.ts'
import { definitionsOf } from './test-system.ts'

const KEYS = [
  'run',
  'services',
  'interceptors',
  'topics',
  'faults',
  'crashBetweenSteps',
  'seeds',
  'seed',
  'now',
  'processes',
  'brokers',
  'askTimeout',
  'handlerTimeout',
  'stopOrder',
  'stateDir',
]
const SEEDS = 5
const SEEDS_MAX = 1_000_000
const NODES_MAX = 9
const DATE_MS_MAX = 8.64e15

/** Runs replace globals while they wait for a file, so they take turns. */
let previous: Promise<unknown> = Promise.resolve()

/** Rejects with the test's own error; after faults, with one that names the seed and has it as its cause. */
export function runSystemTest(
  options: SystemTestOptions,
  body: SystemTest,
  globals?: RunGlobals,
): Promise<void> {
  const next = (): Promise<void> => runSeeds(options, body, globals)
  const result = previous.then(next, next)
  previous = result
  return result
}

async function runSeeds(
  options: SystemTestOptions,
  body: SystemTest,
  globals: RunGlobals | undefined,
): Promise<void> {
  checkKeys(options, KEYS, 'withSystem()')
  const kinds = kindsOf(options)
  const { first, count } = seedsOf(options)
  const hasFaults = kinds.length > 0
  const { crashBetweenSteps = false, services = [] } = options
  checkProviders(services)
  if (typeof crashBetweenSteps !== 'boolean')
    throw invalid("'crashBetweenSteps' takes true or false.")
  const settings: RunSettings = {
    run: definitionsOf(options.run ?? []),
    services,
    globals,
    interceptors: options.interceptors,
    topics: [options.topics ?? []].flat(),
    processes: whole(options.processes ?? (hasFaults ? 2 : 1), "'processes'", 1, NODES_MAX),
    brokers: whole(options.brokers ?? (hasFaults ? 3 : 1), "'brokers'", 1, NODES_MAX),
    seed: hasFaults ? 0 : first,
    faults: [],
    crashesBetweenSteps: crashBetweenSteps,
    now: options.now === undefined ? undefined : timeOf(options.now),
    askTimeoutMs: timeoutOf(options, 'askTimeout'),
    handlerTimeoutMs: timeoutOf(options, 'handlerTimeout'),
    stopOrder: options.stopOrder,
    stateDir: options.stateDir === undefined ? undefined : directoryOf(options.stateDir),
  }
  if (crashBetweenSteps && !settings.run.some((each) => 'workflow' in each))
    throw invalid("'crashBetweenSteps' needs a workflow in 'run'.")
  const calm = await TestRun.run(settings, body)
  if (calm.failure !== undefined) throw calm.failure.error
  if (!hasFaults) return
  let fired = 0
  for (let seed = first; seed < first + count && calm.writes > 0; seed++) {
    const faulty = { ...settings, seed, faults: drawFaults(seed, kinds, calm.writes) }
    const result = await TestRun.run(faulty, body)
    fired += result.faults.length
    if (result.failure === undefined) continue
    throw seedFailed(seed, result, (await TestRun.run(faulty, body)).hash === result.hash)
  }
  // One seed may draw only faults that find nothing to act on.
  if (fired > 0 || (count === 1 && calm.writes > 0)) return
  throw new ActorlogError(
    'INCONCLUSIVE',
    'no fault has acted, so the test says nothing about faults',
    {
      hint: 'faults begin when records are written: call an entity or send a record, and wait for the result',
    },
  )
}

function seedFailed(seed: number, { failure, faults }: RunResult, repeats: boolean): Error {
  const lines = [
    `the test passes without faults, and fails with seed ${seed}: ${messageOf(failure?.error).trimEnd()}`,
    ...faults.map((line) => `  ${line}`),
    repeats
      ? `replay it with ACTORLOG_SEED=${seed}`
      : `ACTORLOG_SEED=${seed} may not replay it, as a second run differed: look for node:crypto, real I/O, or variables that outlive a run`,
  ]
  const error = new Error(lines.join('\n'), { cause: failure?.error })
  return Object.assign(error, { code: 'SEED_FAILED', seed })
}

function kindsOf({ faults = false, seeds }: SystemTestOptions): readonly string[] {
  if (faults === true) return TEST_FAULTS
  if (faults === false && seeds !== undefined) throw invalid("'seeds' needs 'faults: true'.")
  if (faults === false) return []
  if (Array.isArray(faults) && faults.length > 0 && faults.every((it) => TEST_FAULTS.includes(it)))
    return faults
  throw invalid(`'faults' takes true, or a list of some of these: ${TEST_FAULTS.join(', ')}.`)
}

function seedsOf(options: SystemTestOptions): { first: number; count: number } {
  const variable = (name: string, min: number, max: number): number | undefined =>
    process.env[name] ? whole(Number(process.env[name]), name, min, max) : undefined
  const seed = variable('ACTORLOG_SEED', 0, Number.MAX_SAFE_INTEGER)
  const seeds = whole(options.seeds ?? SEEDS, "'seeds'", 1, SEEDS_MAX)
  return {
    first: seed ?? whole(options.seed ?? 1, "'seed'", 0, Number.MAX_SAFE_INTEGER),
    count: variable('ACTORLOG_SEEDS', 1, SEEDS_MAX) ?? (seed === undefined ? seeds : 1),
  }
}

function timeOf(now: DateOrInstant | number): number {
  const ms = typeof now === 'number' ? now : (epochMsOf(now) ?? Number.NaN)
  if (Number.isInteger(ms) && ms > 0 && ms <= DATE_MS_MAX) return ms
  throw invalid(`'now' takes a time after 1970: its milliseconds, ${DATE_OR_INSTANT}.`)
}

function timeoutOf(
  options: SystemTestOptions,
  name: 'askTimeout' | 'handlerTimeout',
): number | undefined {
  const given = options[name]
  return given === undefined ? undefined : storableLimit(limitOf(given, name))
}

function directoryOf(given: string | URL): string {
  try {
    const path = given instanceof URL ? fileURLToPath(given) : given
    mkdirSync(path, { recursive: true })
    return path
  } catch (error) {
    throw invalid(`'stateDir' cannot be used: ${messageOf(error)}`)
  }
}

function whole(value: number, name: string, min: number, max: number): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value
  throw invalid(`${name} takes a whole number from ${min} to ${max}.`)
}
