// What a scenario leaves out when it is run with the user's command, so that one file means the same to `chaos run` and
// to `sim`.

import { outcomesOf } from '@actorlog/chaos/faults/application'
import { isStore } from '@actorlog/chaos/plan'
import type { FaultWords, Scenario, ScenarioFault } from '@actorlog/chaos/scenario'
import { type CompileOptions, compileScenario, ScenarioError } from '@actorlog/chaos/scenario'
import { CHECKS } from '../../checks/all.ts'
import { KNOWN_BUGS } from '../../checks/known-bugs.ts'
import { inputTopics, outputTopics } from '../../facts/backlog.ts'
import { nameOf } from '../faults/application-faults.ts'
import { entryOf } from '../faults/fault-schedule.ts'
import { EXPIRY_PROPERTIES } from '../faults/performers/expiry.ts'

/** Failures are noticed sooner than with Kafka's defaults, so that a run of a minute has several elections. */
const BROKER_DEFAULTS: Readonly<Record<string, string>> = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'group.consumer.heartbeat.interval.ms': '500',
  'group.consumer.min.heartbeat.interval.ms': '500',
  'group.share.heartbeat.interval.ms': '500',
  'group.share.min.heartbeat.interval.ms': '500',
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.min.heartbeat.interval.ms': '500',
}

/** Values that show something in a single run; other parameters are drawn. */
const DEFAULTS: Readonly<Record<string, Pick<ScenarioFault, 'for'> & Pick<FaultWords, 'params'>>> =
  {
    'crash-client': { params: { downMs: 500 } },
    'pause-client': { params: { ms: 5_000 } },
    'isolate-leader': { params: { from: 'peers' }, for: '8s' },
    'transfer-leader': { params: { gapMs: 600, isOfGroups: false }, for: '4s' },
    deployment: { params: { graceMs: 30_000 } },
    'add-partitions': { params: { count: 1 } },
    expiry: { params: { of: 'offsets' } },
    'cut-service': { for: '3s' },
    'slow-service': { params: { ms: 2_000 }, for: '5s' },
    'lose-service-response': { params: { skip: 2 }, for: '3s' },
    'rebalance-storm': { params: { gapMs: 4_000 } },
  }

/** The scenario with those defaults, and with every topic that it feeds or expects; throws a ScenarioError. */
export function withApplicationDefaults(scenario: Scenario, options: CompileOptions): Scenario {
  // Mistakes are reported for what the user wrote.
  const plan = compileScenario(scenario, options)
  for (const fault of plan.faults)
    if (nameOf(fault) === 'request-errors' && outcomesOf(fault.params).size === 0)
      throw new ScenarioError(
        `faults[${entryOf(fault.id)}].params`,
        'no request gets such an error; reference/faults.md lists the errors of each API',
      )
  const names = [...KNOWN_BUGS, ...CHECKS].map(({ name }) => name)
  const unknown = plan.accept?.find((name) => !names.includes(name))
  if (unknown !== undefined)
    throw new ScenarioError('accept', `'${unknown}' is no finding; there are ${names.join(', ')}`)
  const faults = (scenario.faults ?? []).map((fault) => {
    if (!('kind' in fault)) return { ...fault, oneOf: fault.oneOf.map(withDefaultParams) }
    return { ...DEFAULTS[fault.kind], ...fault, ...withDefaultParams(fault) }
  })
  const partitions = Number(plan.cluster.properties['num.partitions'] ?? 1)
  const unlisted = [...new Set([...inputTopics({ plan }), ...outputTopics(plan)])]
    .filter((name) => !isStore(name) && !plan.topics.some((topic) => topic.name === name))
    .map((name) => ({ name, partitions }))
  const expires = plan.faults.some((fault) => nameOf(fault) === 'expiry')
  const properties = {
    ...BROKER_DEFAULTS,
    ...(expires && EXPIRY_PROPERTIES),
    ...scenario.cluster?.properties,
  }
  return {
    ...scenario,
    cluster: { ...scenario.cluster, properties },
    topics: [...(scenario.topics ?? []), ...unlisted],
    faults,
  }
}

function withDefaultParams(fault: FaultWords): FaultWords {
  return { ...fault, params: { ...DEFAULTS[fault.kind]?.params, ...fault.params } }
}
