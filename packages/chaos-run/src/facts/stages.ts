// Divides the run of several applications into one for each, so that the checks judge it alone: what the others have
// written is its feed, and the part of an expectation that lies between its input and its output is its own.

import type { Plan, WorkloadPlan } from '@actorlog/chaos/plan'
import {
  ANYWHERE,
  type DeliveryExpectation,
  type Expectation,
  FEED_WORKLOAD,
  HTTP_WORKLOAD,
  isStore,
} from '@actorlog/chaos/plan'
import type { ApplicationHistory } from '../tap/application-history.ts'
import { httpWorkloadsOf, servesOnly } from './accepted.ts'
import { outputTopics } from './backlog.ts'
import type { ApplicationEvidence } from './evidence.ts'
import { feedsOf } from './feed.ts'
import { type Hop, inferredHops, leadsTo, type Stage, statedHops } from './hops.ts'
import { finalTopics } from './infer.ts'
import { isInternalTopic } from './internal-topics.ts'

/** The evidence of each application, and what none of them answers for. */
export interface Stages {
  readonly stages: readonly ApplicationEvidence[]
  /** Reasons why the run is inconclusive. */
  readonly unrouted: readonly string[]
}

/** Whether commands of `expect` check the store of this application. */
export function hasCommands({ plan }: ApplicationEvidence): boolean {
  return (plan.expect ?? []).some((each) => 'command' in each)
}

/** In groups, each of which reads only what earlier ones write. The last has those that none reads, and any cycle. */
export function stopOrder<Item>(
  items: readonly Item[],
  historyOf: (item: Item) => ApplicationHistory,
  isRelay: (writer: Item, reader: Item) => boolean = () => false,
): readonly (readonly Item[])[] {
  const feeds = (writer: Item, reader: Item): boolean =>
    writer !== reader &&
    (isRelay(writer, reader) || sharedTopics(historyOf(writer), historyOf(reader)).length > 0)
  const first = items.filter(
    (item) => items.some((it) => feeds(item, it)) && !items.some((it) => feeds(it, item)),
  )
  if (first.length === 0) return [items]
  const rest = items.filter((item) => !first.includes(item))
  return [first, ...stopOrder(rest, historyOf, isRelay)]
}

/** The same, with each relay behind the writer of its outbox. `items` are in the order of the plan's applications. */
export function wayOrder<Item>(
  { applications = [] }: Pick<Plan, 'applications'>,
  items: readonly Item[],
  historyOf: (item: Item) => ApplicationHistory,
): readonly (readonly Item[])[] {
  return stopOrder(items, historyOf, (writer, reader) => {
    const follows = applications[items.indexOf(reader)]?.follows
    if (follows !== undefined) return follows === applications[items.indexOf(writer)]?.name
    const { reads, sends } = historyOf(reader)
    return servesOnly(historyOf(writer)) && reads.length === 0 && sends.counts.sent > 0
  })
}

/** `wholes` have the plan of the whole run, and each the history of one application. */
export function stagesOf(wholes: readonly ApplicationEvidence[]): Stages {
  const [whole] = wholes
  if (whole === undefined || wholes.length === 1) return { stages: wholes, unrouted: [] }
  const all = whole.plan.expect ?? []
  const stated = all.filter(
    (each): each is DeliveryExpectation => 'to' in each && !each.application,
  )
  const stages = withStores(
    wholes.map((each) => stageOf(each, wholes)),
    whole,
  )
  const routed = stated.filter(({ from }) => from !== undefined)
  const ordered = stopOrder(stages, ({ evidence }) => evidence.history).flat()
  const ways = routed.map((each) => statedHops(stages, each))
  const hops: readonly Hop[] =
    routed.length > 0 ? ways.flatMap(({ hops }) => hops) : inferredHops(ordered)
  const checked = checkedByCommands(stages)
  const evidenceOf = (stage: Stage, at: number): ApplicationEvidence => {
    const { plan, history } = stage.evidence
    const isOwn = (each: Expectation): boolean =>
      'command' in each
        ? checked.includes(stage)
        : each.application
          ? each.application === plan.applications?.[at]?.name
          : each.from === undefined &&
            [...history.sends.all.map(({ topic }) => topic), ...stage.writes].some((it) =>
              isTo(each, it),
            )
    const given = all.filter(isOwn)
    const isInferred = routed.length + given.length === 0
    const derived = hops.filter((hop) => hop.stage === stage && (isInferred || routed[0]))
    const expect = [...derived.map(({ expectation }) => expectation), ...given]
    return {
      ...stage.evidence,
      isInferred,
      plan: {
        ...plan,
        instances: plan.applications?.[at]?.instances ?? 1,
        workloads: [...plan.workloads, ...(at === 0 ? requestsOf(whole, stage, stages) : [])],
        // An entry for one stage may say the same as the part of one for the whole way.
        expect: [...new Map(expect.map((each) => [JSON.stringify(each), each])).values()],
      },
    }
  }
  const unrouted = [...unroutedOf(whole, stages, stated), ...ways.flatMap(({ doubts }) => doubts)]
  return { stages: stages.map(evidenceOf), unrouted }
}

function isTo({ to }: Pick<DeliveryExpectation, 'to'>, topic: string): boolean {
  return [to].flat().includes(topic)
}

function sharedTopics(writer: ApplicationHistory, reader: ApplicationHistory): string[] {
  const written = new Set(writer.sends.all.map(({ topic }) => topic))
  const read = new Set(reader.reads.map(({ topic }) => topic))
  return [...read].filter((topic) => written.has(topic) && !isInternalTopic(topic))
}

/** One application, with the output of the others as its feed. */
export function stageOf(own: ApplicationEvidence, wholes: readonly ApplicationEvidence[]): Stage {
  const { plan, history } = own
  const others = wholes.filter((each) => each !== own).map((each) => each.history)
  const reads = new Set(history.reads.map(({ topic }) => topic))
  const fed = plan.workloads.filter(
    ({ kind, params }) => kind === FEED_WORKLOAD && reads.has(String(params['topic'])),
  )
  const passed = [...new Set(others.flatMap((other) => sharedTopics(other, history)))].map(
    (topic): WorkloadPlan => ({ id: topic, kind: FEED_WORKLOAD, params: { topic, value: topic } }),
  )
  const topics = plan.topics.filter(
    ({ name }) => history.topics.includes(name) || !others.some((it) => it.topics.includes(name)),
  )
  const relayed = passed.map(({ id }) => id)
  const evidence = {
    ...own,
    relayed,
    plan: { ...plan, topics, workloads: [...fed, ...passed], expect: [] },
  }
  return { evidence, reads, writes: finalTopics(evidence) }
}

/** A store is written by the applications that a command would check, and read by those that send its records. */
function withStores(stages: readonly Stage[], { plan }: ApplicationEvidence): readonly Stage[] {
  const deliveries = (plan.expect ?? []).filter((each) => 'to' in each)
  const writers = checkedByCommands(stages)
  const isWriter = (stage: Stage, at: number, store: string): boolean => {
    const { writer } = plan.stores?.find(({ name }) => name === store) ?? {}
    return writer ? writer === plan.applications?.[at]?.name : writers.includes(stage)
  }
  const written = outputTopics(plan).filter(isStore)
  return stages.map((stage, at) => ({
    ...stage,
    reads: new Set([
      ...stage.reads,
      ...deliveries.flatMap((each) =>
        isStore(each.from) && stage.writes.some((topic) => isTo(each, topic)) ? each.from : [],
      ),
    ]),
    writes: [...stage.writes, ...written.filter((store) => isWriter(stage, at, store))],
  }))
}

/** The `http` workloads, whose ids the first application must get only as far as its own output. */
function requestsOf(
  { plan }: ApplicationEvidence,
  { writes }: Stage,
  stages: readonly Stage[],
): WorkloadPlan[] {
  return plan.workloads
    .filter(({ kind }) => kind === HTTP_WORKLOAD)
    .flatMap((workload) =>
      httpWorkloadsOf({ workloads: [workload] }).map((params) => {
        const to = writes.filter((topic) => leadsTo(stages, topic, [params.to].flat()))
        const isDirect = to.every((topic) => isTo(params, topic))
        return isDirect ? workload : { ...workload, params: { ...params, to, as: ANYWHERE } }
      }),
    )
}

/** No request shows who writes an outside store: it is taken to be those without output, or else the last ones. */
function checkedByCommands(stages: readonly Stage[]): readonly Stage[] {
  const sinks = stages.filter(({ reads, writes }) => reads.size > 0 && writes.every(isStore))
  const last = stages.filter(
    ({ writes }) => !stages.some(({ reads }) => writes.some((topic) => reads.has(topic))),
  )
  return [sinks, last].find((each) => each.length > 0) ?? stages
}

function unroutedOf(
  { plan }: ApplicationEvidence,
  stages: readonly Stage[],
  stated: readonly DeliveryExpectation[],
): string[] {
  const isRead = (topic: string): boolean => stages.some(({ reads }) => reads.has(topic))
  const isWritten = (topic: string): boolean =>
    isStore(topic) ||
    stages.some(({ evidence }) => evidence.history.sends.all.some((it) => it.topic === topic))
  const unread = [
    ...feedsOf(plan).map(({ topic }) => topic),
    ...stated.flatMap((it) => it.from ?? []),
  ]
    .filter((topic) => !isRead(topic))
    .map((topic) => `no application read ${topic}`)
  const unreached = stated.flatMap(({ from, to }) => {
    const [main = ''] = [to].flat()
    if (!isWritten(main)) return `no application wrote to ${main}; -v shows their output`
    const isCut = from !== undefined && isRead(from) && !leadsTo(stages, from, [main])
    return isCut ? `what the applications read and write does not lead from ${from} to ${main}` : []
  })
  return [...new Set([...unread, ...unreached])]
}
