// The scenario file that would decide an inconclusive run, filled in with what the run saw.

import { type DeliveryExpectation, FEED_WORKLOAD, HTTP_WORKLOAD } from '@actorlog/chaos/plan'
import type { Scenario, ScenarioFault } from '@actorlog/chaos/scenario'
import { mayBeSecret } from '@actorlog/chaos/secret-names'
import { Document, isCollection, isMap, isPair, isSeq, visit } from 'yaml'
import { untracedTopics } from '../checks/doubts.ts'
import type { Doubt } from '../checks/finding.ts'
import { ledgerOf } from '../checks/ledger/ledger.ts'
import { swapsOf } from '../checks/ledger/order.ts'
import { riskySends } from '../checks/weak-acks.ts'
import { httpWorkloadsOf } from '../facts/accepted.ts'
import { lacksTopic, outputTopics, unusedTopics } from '../facts/backlog.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { type Feed, feedsOf, hasOwnValues } from '../facts/feed.ts'
import { mainOutput } from '../facts/infer.ts'
import { isInternalTopic } from '../facts/internal-topics.ts'
import { longerWithin } from '../facts/progress.ts'
import { unmetFaults } from '../facts/unmet-faults.ts'
import { withoutPassword } from './secrets.ts'

/** Of a feed's file, so many lines are shown. */
const VALUES_MAX = 20
/** It does not exist, so the file is inconclusive until the user has written the check. */
export const COMMAND = './check-the-output'

/** What the checks have learned. */
export interface Suggestions {
  readonly doubts: readonly Doubt[]
  readonly delivery: readonly DeliveryExpectation[]
  /** What the user's file and flags say. Without `faults`, the suggested file keeps the battery. */
  readonly written: Scenario | undefined
}

/** YAML; undefined if no file would help. */
export function suggestedScenario(
  evidence: ApplicationEvidence,
  suggestions: Suggestions,
): string | undefined {
  const { plan, logs, policy } = evidence
  const { doubts, written } = suggestions
  const needs = new Set(doubts.flatMap((each) => each.needs ?? []))
  // The plan has only the names of its stores.
  if (needs.size === 0 || plan.stores !== undefined || plan.totals !== undefined) return undefined
  const feeds = feedsOf(plan)
  const expect = expectationsOf(evidence, suggestions.delivery)
  const created = [...evidence.history.createdTopics.keys(), ...plan.topics.map(({ name }) => name)]
  const seen = [...new Set([...logs.all.map(({ topic }) => topic), ...created])].filter(
    (topic) => !isInternalTopic(topic) && !evidence.history.library.owns(topic),
  )
  const listed = written?.topics ?? []
  const topics = seen
    .filter((name) => !listed.some((each) => each.name === name))
    .map((name) => ({
      name,
      partitions: logs.ofTopic(name).length || 1,
      ...(logs.ofTopic(name)[0]?.isCompacted && { config: { 'cleanup.policy': 'compact' } }),
    }))
  const requests = (written?.workloads ?? []).filter(({ kind }) => kind === HTTP_WORKLOAD)
  const isIdle = feeds.length + requests.length === 0 && evidence.history.sends.counts.sent === 0
  const params = isIdle
    ? [{ topic: evidence.history.topics[0] ?? 'input', rate: 10 }]
    : feeds.map(feedParams)
  // A simulation has no battery.
  const faults = written?.faults ?? (policy.followsApplication ? undefined : usualFaults(evidence))
  const document = new Document(
    {
      name: policy.hasFile ? plan.name : 'application',
      ...(faults && { time: `${Math.ceil(plan.troubleMs / 1000)}s` }),
      ...written,
      topics: [...listed, ...topics],
      workloads: [...params.map((each) => ({ kind: FEED_WORKLOAD, params: each })), ...requests],
      ...(faults && { faults: faultsOf(evidence, faults) }),
      expect,
      ...(needs.has('time') && {
        heal: {
          ...written?.heal,
          within: longerWithin(evidence),
        },
      }),
    },
    { aliasDuplicateObjects: false },
  )
  visit(document, {
    Scalar: (key, node, path) => {
      const parent = path.at(-1)
      // Records are test data.
      const names = path.flatMap((each) => (isPair(each) ? String(each.key) : []))
      if (key === 'key' || typeof node.value !== 'string' || /^values?$/.test(`${names.at(-1)}`))
        return
      const isSecret = isPair(parent) && names.at(-2) === 'headers' && mayBeSecret(`${parent.key}`)
      node.value = isSecret ? 'PASSWORD' : withoutPassword(node.value)
    },
  })
  const comments = {
    topics: [lacksTopic(evidence) && 'Add the topic that the application writes.'],
    workloads: [
      !feeds.every(hasOwnValues) &&
        'Write a value that the application accepts, with {{n}} in its id.',
      feeds.some(({ values }) => values.length > VALUES_MAX) &&
        `These are the first ${VALUES_MAX} values; file: PATH takes all.`,
      isIdle && 'Name the topic that the application reads.',
    ],
    expect: [
      evidence.isInferred &&
        ledgerOf(evidence).records.some((each) => swapsOf(evidence, each).length > 0) &&
        'The application changed the order. If it must not, write ordered: true, or ordered: key.',
      expect.some((each) => 'command' in each && each.command === COMMAND) &&
        `Write ${COMMAND}: it exits with 0 if the result is right. ACTORLOG_FED is the number of fed records.`,
    ],
  }
  for (const { key, value } of isMap(document.contents) ? document.contents.items : []) {
    const lines = Object.entries(comments).flatMap(([name, each]) =>
      name === String(key) ? each : [],
    )
    const comment = lines.flatMap((line) => (line ? ` ${line}` : [])).join('\n')
    if (isSeq(value) && comment !== '') value.commentBefore = comment
    for (const node of isSeq(value) ? value.items : [value])
      if (isCollection(node)) node.flow = true
  }
  return document.toString({ lineWidth: 0, doubleQuotedAsJSON: true })
}

function feedParams({ values, perKey: _derived, ...rest }: Feed): object {
  return {
    ...rest,
    ...(values.length === 1 ? { value: values[0] } : { values: values.slice(0, VALUES_MAX) }),
  }
}

function expectationsOf(
  evidence: ApplicationEvidence,
  delivery: readonly DeliveryExpectation[],
): readonly object[] {
  const { plan, isInferred } = evidence
  if (!isInferred) return [...delivery, ...(plan.expect ?? []).filter((each) => 'command' in each)]
  if (httpWorkloadsOf(plan).length > 0 && feedsOf(plan).length === 0) return []
  const { inputs, outputs } = untracedTopics(evidence)
  const isSilent = outputs.length + outputTopics(plan).length === 0
  const unused = isSilent ? unusedTopics(evidence) : []
  if (inputs.length > 0 && unused.length > 0)
    return inputs.map((from) => ({ from, to: unused, by: 'key' }))
  return [
    ...delivery,
    ...(feedsOf(plan).length > 0 ? [] : outputs.map((to) => ({ to, by: 'value' }))),
    ...(inputs.length + outputs.length > 0 || delivery.length === 0 ? [{ command: COMMAND }] : []),
  ]
}

function usualFaults(evidence: ApplicationEvidence): readonly ScenarioFault[] {
  const output = mainOutput(evidence.history)?.topic
  const usual: ScenarioFault[] = [{ every: '5s', kind: 'crash-client' }]
  if (output !== undefined) {
    const target = { calls: { api: 'Produce', topic: output } }
    usual.push({
      at: '2s',
      for: '2s',
      kind: 'refusal',
      target,
      params: { error: 'NOT_ENOUGH_REPLICAS' },
    })
  }
  usual.push({ at: '8s', for: '4s', kind: 'transfer-leader' })
  if (riskySends(evidence).length > 0) usual.push({ at: '16s', for: '8s', kind: 'isolate-leader' })
  return usual
}

/** A fault that met no traffic waits for a request instead of a time. */
function faultsOf(
  evidence: ApplicationEvidence,
  faults: readonly ScenarioFault[],
): readonly ScenarioFault[] {
  const { history } = evidence
  const unmet = unmetFaults(evidence.history)
  const output = mainOutput(history)?.topic
  const on = { operation: output === undefined ? 'fetch' : 'send', nth: 1 }
  return faults.map((fault) => {
    if (!('kind' in fault && (unmet.includes(fault.kind) || unmet.includes('the faults'))))
      return fault
    const { kind, target, params, for: lasts } = fault
    return {
      on,
      kind,
      ...(target && { target }),
      ...(params && { params }),
      ...(lasts && { for: lasts }),
    }
  })
}
