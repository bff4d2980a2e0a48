// The way of an input through the applications and their outputs, as the nodes and edges of the plan.

import type { Plan } from '@actorlog/chaos/plan'
import { type HttpParams, isReceiver, isStore, type TablePlan } from '@actorlog/chaos/plan'
import { needsNoFeed } from '../roles/declared.ts'
import { httpWorkloadsOf, servesOnly } from './accepted.ts'
import { inputTopics, outputTopics } from './backlog.ts'
import { deliveriesOf } from './compare.ts'
import { inputTopicsOf } from './coverage.ts'
import { isInternalTopic } from './internal-topics.ts'
import type { SeenApplication } from './outputs.ts'
import { isChecked, writtenTopics } from './outputs.ts'
import type { PlanNode, RunPlan } from './run-plan.ts'
import { wayOrder } from './stages.ts'
import { tableOf } from './tables.ts'
import { type TotalHop, totalName } from './totals.ts'

/**
 * `plan` is that of the whole run, and `queues` are tables that are emptied again. The nodes are in the order in which
 * they are first named, inputs first.
 */
export function chainOf(
  plan: Plan,
  applications: readonly SeenApplication[],
  queues: readonly TablePlan[] = [],
): Pick<RunPlan, 'nodes' | 'edges'> {
  const nodeOf = ({ name = 'application' }: SeenApplication): PlanNode => ({
    kind: 'application',
    name,
  })
  const links = applications.flatMap((application, at): (readonly [PlanNode, PlanNode])[] => {
    const own = nodeOf(application)
    const requests = at === 0 ? httpWorkloadsOf(plan).map(requestsNode) : []
    const inputs = [...requests, ...inputsOf(plan, application, applications)]
    const relays = at === 0 ? relaysOf(plan, application, applications).map(nodeOf) : []
    const emptied = queues.filter(
      ({ service }) =>
        at ===
        Math.max(
          0,
          applications.findIndex((it) => it.called.includes(service)),
        ),
    )
    return [
      ...inputs.map((each) => [each, own] as const),
      ...[...relays, ...outputsOf(plan, application, applications), ...emptied.map(tableNode)].map(
        (each) => [own, each] as const,
      ),
    ]
  })
  const keyOf = (node: PlanNode): string => JSON.stringify(node)
  const nodes = new Map([...links.flat(), ...applications.map(nodeOf)].map((it) => [keyOf(it), it]))
  const keys = [...nodes.keys()]
  const inputsTo = (from: PlanNode, to: PlanNode): { inputs?: number[] } => {
    const { paths = [], evidence } =
      applications.find((it) => keyOf(nodeOf(it)) === keyOf(from)) ?? {}
    const reaching = paths.filter(
      (it) => keyOf(outputNode(plan, evidence?.totals ?? [], it.to)) === keyOf(to),
    )
    const inputs = inputTopicsOf(reaching).map((topic) => keys.indexOf(keyOf(topicNode(topic))))
    return inputTopicsOf(paths).length > 1 && inputs.length > 0 ? { inputs } : {}
  }
  const edges = links.map(([from, to]) => ({
    from: keys.indexOf(keyOf(from)),
    to: keys.indexOf(keyOf(to)),
    ...inputsTo(from, to),
  }))
  return {
    nodes: [...nodes.values()],
    edges: [...new Map(edges.map((it) => [`${it.from} ${it.to}`, it])).values()],
  }
}

/** The applications that send the records of this one's requests, from an outbox that no store shows. */
function relaysOf(
  plan: Plan,
  { evidence }: SeenApplication,
  all: readonly SeenApplication[],
): SeenApplication[] {
  const targets = servesOnly(evidence.history) ? httpWorkloadsOf(plan).flatMap(({ to }) => to) : []
  return all.filter(
    ({ evidence: { history } }) =>
      !history.reads[0] && history.sends.all.some(({ topic }) => targets.includes(topic)),
  )
}

/** The query is left out, since it may hold a token. */
function requestsNode({ method, url }: HttpParams): PlanNode {
  const [, path] = /^\w+:\/\/[^/?]*([^?]*)/.exec(url) ?? []
  return { kind: 'requests', name: `${method} ${path || '/'}` }
}

function topicNode(name: string): PlanNode {
  return { kind: 'topic', name }
}

function tableNode({ name, columns }: TablePlan): PlanNode {
  return { kind: 'table', name, columns }
}

function storeNode({ stores = [] }: Plan, name: string): PlanNode {
  const table = stores.find((each) => each.name === name)?.table
  return table ? tableNode(table) : { kind: isReceiver(name) ? 'receiver' : 'store', name }
}

/** The end of a path. */
function outputNode(plan: Plan, totals: readonly TotalHop[], to: string): PlanNode {
  const total = totals.find(({ name, title = name }) => title === to)
  if (total === undefined) return isStore(to) ? storeNode(plan, to) : topicNode(to)
  const table = tableOf(plan, total.name)
  return table ? tableNode(table) : { kind: 'total', name: total.name }
}

/** The topics that it reads, and the stores of others whose rows it sends. */
function inputsOf(
  plan: Plan,
  application: SeenApplication,
  all: readonly SeenApplication[],
): PlanNode[] {
  const { evidence } = application
  const topics = evidence.history.reads
    .map(({ topic }) => topic)
    .filter(
      (topic) =>
        !isInternalTopic(topic) && (inputTopics(evidence).has(topic) || !needsNoFeed(plan, topic)),
    )
  const stores = deliveriesOf(evidence)
    .flatMap(({ from }) => (isStore(from) ? from : []))
    .filter((name) => !writes(plan, name, application, all))
  return [...topics.map(topicNode), ...stores.map((name) => storeNode(plan, name))]
}

function outputsOf(
  plan: Plan,
  application: SeenApplication,
  all: readonly SeenApplication[],
): PlanNode[] {
  const { evidence, called } = application
  const { stores = [], totals = [], services = [] } = plan
  // Until the run without faults has shown who adds to a total, it is taken to be the last on the way.
  const last = wayOrder(plan, all, (each) => each.evidence.history)
    .flat()
    .at(-1)
  const sent = new Set(evidence.history.sends.all.map(({ topic }) => topic))
  const topics = [
    ...writtenTopics(evidence),
    ...(application.paths ?? []).flatMap(({ output, to }) => (output === 'dead-letters' ? to : [])),
    ...outputTopics(evidence.plan).filter((it) => sent.has(it)),
  ]
  return [
    ...stores.flatMap(({ name }) =>
      writes(plan, name, application, all) ? storeNode(plan, name) : [],
    ),
    ...totals.flatMap(({ table, writer = last?.name }, at): PlanNode[] => {
      if (writer !== application.name) return []
      return [table ? tableNode(table) : { kind: 'total', name: totalName(at) }]
    }),
    ...topics.map(topicNode),
    ...services
      .filter((each) => called.includes(each.name) && !isChecked(plan, each))
      .map(({ name }): PlanNode => ({ kind: 'service', name })),
  ]
}

/** Unless the run without faults has shown the writer of a store, it is whoever owes it rows, or else the first. */
function writes(
  plan: Plan,
  store: string,
  application: SeenApplication,
  all: readonly SeenApplication[],
): boolean {
  const writer = plan.stores?.find(({ name }) => name === store)?.writer
  if (writer !== undefined) return writer === application.name
  const owing = all.filter(({ evidence }) => outputTopics(evidence.plan).includes(store))
  return (owing[0] ? owing : all.slice(0, 1)).includes(application)
}
