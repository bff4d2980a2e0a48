// Runs a generated program as its kind, on any release.
import { setImmediate, setTimeout } from 'node:timers/promises'
import type { Cluster } from 'actorlog'
import type { System } from 'actorlog/actors'
import { readToEnd } from '../driver/read-back.ts'
import { amountOf, type Module, type Program, type State, type Sums } from './program.ts'

/** The exports of a release. */
export type Release = typeof import('actorlog') & typeof import('actorlog/actors')

/** Where and how a program runs. */
export interface Setting {
  readonly release: Release
  readonly cluster: Cluster
}

interface Run extends Setting {
  readonly system: System
  readonly program: Program
  readonly name: string
  readonly keys: readonly string[]
  readonly module: Module
  /** Called once, when each key has had a message. */
  readonly reload: (() => void) | undefined
}

interface Counter {
  readonly ask: { add(amount: number): Promise<number>; sum(): Promise<number> }
}

/** Long enough for the calls of several keys to overlap. */
const SLOW_MS = 150
const OUTPUT_WAIT_MS = 10_000

/** The sums of the run with that index, or what went wrong. */
export async function runProgram(
  setting: Setting,
  program: Program,
  module: Module,
  index: number,
): Promise<Sums | string> {
  const { release, cluster } = setting
  await using system = await release.System.start({ workers: 0, cluster })
  const keys = program.keys[index] ?? []
  let undoReload: (() => void) | undefined
  const reloadNow = (): void => {
    undoReload = module.reload?.()
  }
  const reload = index === 0 && module.reload ? reloadNow : undefined
  const run: Run = { ...setting, reload, system, program, module, keys, name: `p${program.seed}` }
  const failure = new Promise<never>((_, reject) =>
    system.watch((event) => 'error' in event && reject(event.error)),
  )
  const runs = { processor: runProcessor, entity: runEntity }
  const perform: (run: Run) => Promise<Sums> = Reflect.get(runs, program.kind) ?? runActor
  const performed = runNeighbor(run).then(() => perform(run))
  const sums = await Promise.race([performed, failure]).catch(String)
  // Events are replayed on the constant of the next run.
  undoReload?.()
  return sums
}

function stateOptions({ module, program: { constants } }: Run): {
  state(): State
  constants?: 'copy'
} {
  return { state: module.state, ...(constants && { constants }) }
}

async function runNeighbor(run: Run): Promise<void> {
  const { release, system, program, name, module } = run
  if (program.hasNeighbor !== true) return
  const options = { ...stateOptions(run), journal: 'journal', on: { add: module.handle } }
  const { ask } = await system.spawn(release.actor(`${name}-neighbor`, options), 'one')
  for (const amount of [51, 52, 53]) await ask.add(amount)
}

function awaiting<Result>(
  { awaits, isSlow }: Program,
  { round }: State,
  work: () => Result,
): Result | Promise<Result> {
  if (isSlow && (round === 0 || round === 2))
    return setTimeout(SLOW_MS).then(() =>
      awaits === 'after' ? setTimeout(SLOW_MS, work()) : work(),
    )
  if (awaits === 'never') return work()
  return awaits === 'before' ? setImmediate().then(work) : setImmediate(work())
}

async function askAll(
  { program, keys, reload }: Run,
  open: (key: string) => Counter | Promise<Counter>,
): Promise<Sums> {
  const sums: Sums = {}
  for (const group of program.order === 'in turn' ? keys.map((key) => [key]) : [keys]) {
    const senders = await Promise.all(
      group.map(async (key) => {
        const { ask } = await open(key)
        const seen = [await ask.sum()]
        sums[key] = seen
        return async (round: number) => seen.push(await ask.add(amountOf(key, round)))
      }),
    )
    for (let round = 0; round < program.rounds; round++) {
      if (program.order === 'at once') await Promise.all(senders.map((send) => send(round)))
      else for (const send of senders) await send(round)
      if (round === 0) reload?.()
    }
  }
  return sums
}

async function runActor(run: Run): Promise<Sums> {
  const { release, system, program, name, module } = run
  const { kind, snapshotEvery } = program
  const definition = release.actor(name, {
    ...stateOptions(run),
    journal: 'journal',
    snapshotEvery,
    ...(kind === 'events' && { apply: module.handle }),
    on: {
      add(state, amount: number) {
        return awaiting(program, state, () => {
          if (kind === 'events') this.persist(amount)
          else module.handle(state, amount)
          return state.sum
        })
      },
      sum: (state) => state.sum,
    },
  })
  return askAll(run, (key) => system.spawn(definition, key))
}

async function runEntity(run: Run): Promise<Sums> {
  const { release, system, program, name, module } = run
  const definition = release.entity(name, {
    partitions: 1,
    ...stateOptions(run),
    on: {
      add: (state, amount: number) => awaiting(program, state, () => module.handle(state, amount)),
      sum: (state) => state.sum,
    },
  })
  await system.run(definition)
  return askAll(run, (key) => system.entity(definition, key))
}

async function runProcessor(run: Run): Promise<Sums> {
  const { release, cluster, system, program, name, module, keys } = run
  const { codec, topic } = release
  const partitions = program.order === 'at once' ? 3 : 1
  const common = { key: codec.string, partitions: 1, config: { 'retention.ms': -1 } }
  const input = topic(`${name}-in`, { ...common, value: codec.json<number>(), partitions })
  const output = topic(`${name}-out-${keys.length}`, { ...common, value: codec.json<number[]>() })
  await cluster.admin.createTopics([input, output], { ifNotExists: true })
  const records = Array.from({ length: program.rounds }, (_, round) =>
    keys.map((key) => ({ key, value: amountOf(key, round) })),
  ).flat()
  if (program.order === 'in turn') records.sort((one, other) => one.key.localeCompare(other.key))
  await using producer = cluster.producer()
  const afterReload = run.reload ? records.splice(keys.length) : []
  // A definition that is refused must leave no input behind.
  await system.run(
    release.processor(name, {
      input,
      ...stateOptions(run),
      process(state, { key, value }) {
        return awaiting(program, state, () =>
          this.send(output, { key, value: [state.sum, module.handle(state, value)] }),
        )
      },
    }),
  )
  await producer.sendAll(input, records)
  await cluster.until.lag(name)
  if (run.reload) {
    run.reload()
    await producer.sendAll(input, afterReload)
    await cluster.until.lag(name)
  }
  // The lag does not count the records of a key that waits to be repeated.
  const deadline = Date.now() + OUTPUT_WAIT_MS
  let outputs = await readToEnd(cluster, output.name, 1)
  while (outputs.length < keys.length * program.rounds && Date.now() < deadline)
    outputs = await readToEnd(cluster, output.name, 1)
  if (outputs.length < keys.length * program.rounds) throw new Error('Outputs are missing.')
  const sums: Sums = {}
  for (const { key, value } of outputs) {
    const [before, after] = JSON.parse(value)
    sums[key] = [...(sums[key] ?? [before]), after]
  }
  return sums
}
