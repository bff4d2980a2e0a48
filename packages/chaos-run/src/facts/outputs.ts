// Which outputs of the applications have been seen, and which of them no expectation follows.

import type { Plan, ServicePlan } from '@actorlog/chaos/plan'
import { isReceiver } from '@actorlog/chaos/plan'
import { roleOption } from '../roles/declared.ts'
import { isForFailures, rolesOf } from '../roles/roles.ts'
import { outputTopics } from './backlog.ts'
import { deliveriesOf } from './compare.ts'
import type { Path } from './coverage.ts'
import type { ApplicationEvidence } from './evidence.ts'
import { startOnlyTopics } from './greetings.ts'
import type { UncheckedTable, Unfollowed } from './run-plan.ts'
import { hasCommands } from './stages.ts'

const FEW_IDS = 'it got the ids of few or none of the inputs'

/** One application, with its own expectations. */
export interface SeenApplication {
  readonly name: string | undefined
  readonly evidence: ApplicationEvidence
  readonly paths?: readonly Path[]
  /** The names of the services that it has called. */
  readonly called: readonly string[]
}

/** The topics that an application writes, without those of its framework and those for its failures. */
export function writtenTopics(evidence: ApplicationEvidence): string[] {
  return rolesOf(evidence).flatMap(({ kind, name }) =>
    kind === 'topic' && !isForFailures(evidence, name) ? name : [],
  )
}

/** Those of the written topics that no expectation and no path has. `plan` is that of the whole run. */
function unfollowedTopics(plan: Plan, { evidence, paths = [] }: SeenApplication): string[] {
  const followed = [
    ...paths.flatMap(({ output, to }) => (output === 'dead-letters' ? to : [])),
    ...outputTopics(evidence.plan),
    ...outputTopics({ ...plan, expect: [] }),
  ]
  return writtenTopics(evidence).filter((topic) => !followed.includes(topic))
}

function whyUnfollowed({ plan, isInferred }: ApplicationEvidence): string {
  if (plan.workloads.length === 0 && !plan.stores) return 'no input shows what had to be sent'
  return isInferred || plan.stores ? FEW_IDS : 'expect does not name it'
}

/** No run passes with a topic that it has tried to follow in vain, unless the user excuses that topic. */
export function whyOutputsUnchecked(
  plan: Plan,
  applications: readonly SeenApplication[],
): string[] {
  const all = applications
    .filter(({ evidence }) => whyUnfollowed(evidence) === FEW_IDS && !hasCommands(evidence))
    .flatMap((each) => {
      const greetings = startOnlyTopics(each.evidence.history)
      return unfollowedTopics(plan, each).filter((topic) => !greetings.has(topic))
    })
  const topics = [...new Set(all)]
  const options = roleOption(topics.join(), 'notice')
  return [
    ...topics.map((topic) => `topic ${topic} is not checked: ${FEW_IDS}`),
    ...(topics[0] ? [`  if a loss or a double there does not matter, add: ${options}`] : []),
  ]
}

/** `plan` is that of the whole run. */
export function unfollowedOf(plan: Plan, applications: readonly SeenApplication[]): Unfollowed[] {
  const ofRequests = outputTopics({ ...plan, expect: [] })
  const topics = applications.flatMap((each) => {
    const reason = whyUnfollowed(each.evidence)
    return unfollowedTopics(plan, each).map((topic) => ({ output: `topic ${topic}`, reason }))
  })
  const deliveries = applications.flatMap(({ evidence }) => deliveriesOf(evidence))
  const reached = [...ofRequests, ...deliveries.flatMap(({ from, to }) => (from ? to : []))]
  const stores = (plan.workloads[0] ? (plan.stores ?? []) : [])
    .filter(({ name }) => !reached.includes(name))
    // A found column may hold the ids that the application gives to its records, beside another with the test ids.
    .filter(({ name, table }) => !table || !deliveries.some(({ from }) => from === name))
    // A store that only is a source has no input that it must get.
    .filter(({ name }) => outputTopics(plan).includes(name) || isReceiver(name))
    // A store that cannot be read has a reason of its own.
    .filter(({ name }) => !applications[0]?.evidence.logs.ofTopic(name)[0]?.problem)
    .map(({ name }) => ({ output: name, reason: FEW_IDS }))
  const services = (plan.services ?? [])
    .filter(({ name }) => applications.some(({ called }) => called.includes(name)))
    .filter((service) => !isChecked(plan, service))
    .map(({ name }) => ({ output: `the calls to ${name}`, reason: 'no check reads what they do' }))
  return [...new Map([...topics, ...stores, ...services].map((it) => [it.output, it])).values()]
}

/** Those of these tables whose rows reach none of the topics that are checked. */
export function stillUnchecked(
  tables: readonly UncheckedTable[],
  applications: readonly SeenApplication[],
): UncheckedTable[] {
  const checked = applications.flatMap(({ evidence }) => outputTopics(evidence.plan))
  return tables.filter(({ topics = [] }) => !topics.some((topic) => checked.includes(topic)))
}

/** Whether a service is a receiver, or a database that a store, a total or a command is taken to read. */
export function isChecked(plan: Plan, service: ServicePlan): boolean {
  const { stores = [], totals = [], expect = [], services = [] } = plan
  const isOfReceiver = ({ env }: ServicePlan): boolean =>
    stores.some((it) => 'receiver' in it && it.receiver === env)
  const tables = [...stores, ...totals].flatMap(({ table }) => table?.service ?? [])
  // Without a query of the user's, each table of a database is checked or excused, also if none is a store.
  const isSearched =
    stores.length + totals.length === 0 &&
    plan.databases?.some(
      (it) => (it.address ?? it.env) === (it.address ? service.address : service.env),
    )
  if (isOfReceiver(service) || tables.includes(service.name) || isSearched) return true
  const commands = [
    ...stores.flatMap((it) => ('stored' in it && !it.table ? [it.stored] : [])),
    ...totals.flatMap((it) => (it.table ? [] : [it.command])),
    ...expect.flatMap((it) => ('command' in it ? [it.command] : [])),
  ]
  const isOnly = services.every((it) => it === service || isOfReceiver(it))
  return commands.some((command) => isOnly || service.readers?.includes(String(command)))
}
