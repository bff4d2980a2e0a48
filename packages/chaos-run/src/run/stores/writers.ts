// Finds out which application writes each store, column and total. No request shows that, so each is frozen.

import type { Plan } from '@actorlog/chaos/plan'
import { httpWorkloadsOf } from '../../facts/accepted.ts'
import { fedCount } from '../../facts/backlog.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { feedsOf } from '../../facts/feed.ts'
import { type Frozen, flowOf } from '../../facts/flow.ts'
import { mainOutput } from '../../facts/infer.ts'
import { stopOrder } from '../../facts/stages.ts'
import type { CheckedColumn } from '../../facts/tables.ts'
import { totalName } from '../../facts/totals.ts'
import type { Watcher } from '../phases/watcher.ts'
import type { RunWorld } from '../runner/application-world.ts'
import type { ApplicationRunner } from '../runner/runner.ts'

const LOOK_MS = 500
/** An application is frozen this long to see whether a store still grows: less than the shortest session of a group. */
const FROZEN_MS = 4_500
/** An output that lacks inputs has got all that it is going to after `quiet` without a change. */
const DRAIN_MS = { quiet: 3_000, max: 20_000 }

/** Something that grows with the input. */
interface Output {
  readonly name: string
  /** The application, if these are its sends. */
  readonly sender?: string
  /** Changes if it gets anything after `sinceMs`. */
  stateIn(look: Look, sinceMs: number): unknown
}

/** The logs and the tables at one time. */
interface Look {
  readonly seen: ApplicationEvidence | undefined
  readonly columns: readonly CheckedColumn[]
}

/** Waits without input until the inputs have passed all applications. No offset shows what waits in an outbox. */
export async function drain(
  { applications, context }: ApplicationRunner,
  watcher: Watcher,
  plan: Plan,
): Promise<void> {
  const { waits, world, history } = context
  const resume = applications.pauseInput()
  const endMs = world.nowMs + DRAIN_MS.max
  let last = { state: '', sinceMs: world.nowMs }
  do {
    // The next look of the run reports logs that cannot be read.
    const wholes = await watcher.wholes(plan).catch(() => [])
    const inputs = wholes[0] ? fedCount(wholes[0]) + history.http.accepted.length : 0
    if (inputs === 0) break
    const counts = [
      ...(plan.stores ?? []).map(({ name }) => name),
      ...wholes.flatMap((each) => mainOutput(each.history)?.topic ?? []),
    ].map((name) => wholes[0]?.logs.ofTopic(name).flatMap(({ records }) => records).length ?? 0)
    if (`${counts}` !== last.state) last = { state: `${counts}`, sinceMs: world.nowMs }
    const isWhole = counts.every((count) => count >= inputs)
    if (world.nowMs - last.sinceMs >= (isWhole ? LOOK_MS : DRAIN_MS.quiet)) break
  } while (applications.exit === undefined && world.nowMs < endMs && (await waits.sleep(LOOK_MS)))
  resume()
}

/** The plan with the order of the applications, and the writer of each total and, with `ofStores`, of each store. */
export async function withWriters(
  world: RunWorld,
  runner: ApplicationRunner,
  watcher: Watcher,
  plan: Plan,
  ofStores: boolean,
): Promise<Plan> {
  const { applications, requests } = runner
  const order = stopOrder(applications.runners, (each) => each.context.history).flat()
  const canFreeze = world.missingSignals?.SIGSTOP === undefined
  const look = async (): Promise<Look> => {
    const wholes = await watcher.wholes(plan)
    return { seen: wholes[0], columns: (await world.tables?.review(wholes))?.columns ?? [] }
  }
  const columns = world.tables ? (await look()).columns : []
  const outputs = [...outputsOf(world, runner, plan), ...columns.map(columnOutput)]
  const isFed = ({ context }: ApplicationRunner): boolean =>
    feedsOf(plan).some(({ topic }) => context.history.reads.some((it) => it.topic === topic))
  // The application that gets the input is taken to stop everything, so it need not be frozen.
  const entry = requests.isUsed ? runner : order.find(isFed)
  const usual = canFreeze || requests.isUsed ? entry : order.at(-1)
  const all: Frozen[] = usual
    ? [{ name: usual.name ?? '', stopped: outputs.map((it) => it.name) }]
    : []
  const resume = applications.pauseInput()
  try {
    for (const each of canFreeze ? order.filter((it) => it !== entry) : []) {
      await drain(runner, watcher, plan)
      all.push({ name: each.name ?? '', stopped: await stoppedBy(each, look, outputs) })
    }
  } finally {
    resume()
  }
  const senders = outputs.flatMap(({ name, sender }) => (sender ? [[name, sender] as const] : []))
  // A column whose value has changed for good seems to be stopped by every application, so it must not decide the way.
  const isOnWay = (output: string): boolean => columns.every(({ column }) => column !== output)
  const way = all.map((it) => ({ ...it, stopped: it.stopped.filter(isOnWay) }))
  const [flow, ofColumns] = [flowOf(way, new Map(senders)), flowOf(all, new Map())]
  const writerOf = (output: string): string =>
    flow.writerOf(output) ?? ofColumns.writerOf(output) ?? order[0]?.name ?? ''
  const { stores, totals } = plan
  const columnWriters = Object.fromEntries(columns.map(({ column }) => [column, writerOf(column)]))
  return {
    ...plan,
    ...(stores &&
      ofStores && {
        stores: stores.map((it) => ({ ...it, writer: writerOf(it.name), columnWriters })),
      }),
    ...(totals && { totals: totals.map((it, at) => ({ ...it, writer: writerOf(totalName(at)) })) }),
    applications: (plan.applications ?? []).map((each) => {
      const follows = canFreeze ? flow.predecessorOf(each.name) : undefined
      return follows === undefined ? each : { ...each, follows }
    }),
  }
}

/** A column grows by the rows that get their final value. */
function columnOutput({ column: name }: CheckedColumn): Output {
  const stateIn = ({ columns }: Look): number | undefined =>
    columns.find(({ column }) => column === name)?.rows.filter(({ odd }) => !odd).length
  return { name, stateIn }
}

function outputsOf(world: RunWorld, { applications }: ApplicationRunner, plan: Plan): Output[] {
  const stores = (plan.stores ?? []).map(
    ({ name }): Output => ({
      name,
      // A read of a store may be an old one, so a row is new only if a later read has lacked it.
      stateIn: ({ seen }, sinceMs) =>
        seen?.logs
          .ofTopic(name)
          .some(({ records }) => records.some(({ absentMs = 0 }) => absentMs > sinceMs)),
    }),
  )
  const totals = (plan.totals ?? []).map(
    (each, at): Output => ({ name: totalName(at), stateIn: () => world.readTotal?.(each) }),
  )
  const sends = applications.runners.flatMap(({ name = '', context: { history } }): Output[] => {
    const topic = mainOutput(history)?.topic
    const stateIn = (): number => history.sends.all.filter((it) => it.topic === topic).length
    return topic === undefined ? [] : [{ name: `sends of ${name}`, sender: name, stateIn }]
  })
  return [...stores, ...totals, ...sends]
}

/** The names of the outputs that get nothing while this application is frozen, and input comes. */
async function stoppedBy(
  { applications, context, instances }: ApplicationRunner,
  look: () => Promise<Look>,
  outputs: readonly Output[],
): Promise<string[]> {
  const { waits, world } = context
  for (const { process } of instances.running) process.pause(2 * FROZEN_MS)
  const sinceMs = world.nowMs
  const first = new Map<Output, unknown>()
  let idle = outputs
  // The first look comes when the last writes of the application have arrived.
  while (world.nowMs < sinceMs + FROZEN_MS && idle[0] && (await waits.sleep(LOOK_MS))) {
    const now = await look()
    const states = await Promise.all(idle.map((each) => each.stateIn(now, sinceMs)))
    idle = idle.filter((each, at) => {
      if (!first.has(each)) first.set(each, states[at])
      return first.get(each) === states[at]
    })
    applications.giveInput('window')
  }
  await instances.recover()
  return idle.map(({ name }) => name)
}

/** For requests that another application than the first answers: every check would take them for those of the first. */
export function whyMisordered(
  { applications }: ApplicationRunner,
  plan: Plan,
): string[] | undefined {
  const ports = httpWorkloadsOf(plan).map(({ url }) =>
    Number(/^\w+:\/\/[^/?]*:(\d+)/.exec(url)?.[1]),
  )
  if (ports.length === 0 || applications.runners.length === 1) return undefined
  const [first, ...others] = applications.runners
  const serves = ({ instances }: ApplicationRunner): boolean =>
    instances.running.some(({ process }) => ports.includes(process.listensAt?.() ?? 0))
  const server = first && !serves(first) ? others.find(serves) : undefined
  return (
    server && [
      `${server.name} answers the HTTP requests, but they count as those of the first application, ${first?.name}`,
      `  move ${server.name} to the top of applications`,
    ]
  )
}
