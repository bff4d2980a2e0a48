// What to simulate: a written scenario, or random clusters, workloads and faults drawn from each seed.

import { type Json, type Plan, PROGRAM_WORKLOAD } from '@actorlog/chaos/plan'
import {
  compileScenario,
  type Scenario,
  ScenarioError,
  type ScenarioWorkload,
} from '@actorlog/chaos/scenario'
import { type Duration, durationMs, type OptionNames, refuseUnknownOptions } from '@actorlog/client'
import { drawSearchPlan, simCatalogue } from '@actorlog/simulator/library'
import type { DrawOptions } from '@actorlog/simulator/swarm'
import { chosenKafkaVersion, chosenTiming } from '../cluster/choices.ts'
import { isRepeatable } from './checking-pool.ts'

/** A different cluster, workload and set of faults for each seed. */
export interface Swarm {
  /** The choices that are fixed. Everything else is drawn from the seed. */
  readonly swarm: Omit<DrawOptions, 'timeMs' | 'catalogue'>
}

/** Anything that can be simulated. */
export type Subject = Scenario | Swarm

/** The seeds to run, and the length of each run. */
export interface Span {
  /** The first seed: numbers are incremented, other strings get a number appended. Default: the scenario's, or 1. */
  readonly seed?: string | number
  /** The number of seeds. Default 1. */
  readonly seeds?: number
  /** The virtual time during which faults may begin. Default: the scenario's own, or 1 minute. */
  readonly time?: Duration
}

const swarmNames: OptionNames<Swarm['swarm']> = {
  brokers: true,
  timing: true,
  kafkaVersion: true,
  faults: true,
  budgets: true,
  workloads: true,
}

/** Creates a swarm, with limits on what it may contain: `swarm({ faults: ['kill', 'network'] })`. */
export function swarm(of: Swarm['swarm'] = {}): Swarm {
  refuseUnknownOptions('swarm', of, swarmNames)
  chosenTiming([['timing', of.timing]], (message) => new ScenarioError('', message))
  const version = chosenKafkaVersion(
    [['kafkaVersion', of.kafkaVersion]],
    (message) => new ScenarioError('', message),
  )
  const ofKafka44 = simCatalogue.workloads.find(
    (kind) => of.workloads?.includes(kind.name) && kind.needsKafka44,
  )
  if (version !== '4.4' && ofKafka44 !== undefined)
    throw new ScenarioError('', `the workload ${ofKafka44.name} needs --kafka-version 4.4`)
  const tooNew = simCatalogue.workloads.find(
    (kind) => of.workloads?.includes(kind.name) && kind.needsKafka4?.({}),
  )
  if (version === '3.9' && tooNew !== undefined)
    throw new ScenarioError('', `the workload ${tooNew.name} needs the Kafka version 4.3`)
  const names = simCatalogue.workloads.map(({ name }) => name)
  const unknown = of.workloads?.find((name) => !names.includes(name))
  if (unknown !== undefined)
    throw new ScenarioError('workloads', `'${unknown}' is none of ${names.join(', ')}`)
  return { swarm: of }
}

/**
 * Uses your own module as a workload. Its default function receives a `ProgramContext`, may use any Kafka client for
 * Node, and runs in virtual time; an error it throws is a finding. `program(new URL('./app.js', import.meta.url), {
 * orders: 100 })`
 */
export function program(module: URL | string, input?: Json): ScenarioWorkload {
  const params = { module: String(module), ...(input === undefined ? {} : { input }) }
  return { kind: PROGRAM_WORKLOAD, params }
}

/** Generates a plan for each seed. */
export function* plansOf(subject: Subject, span: Span): Generator<Plan> {
  const time = span.time === undefined ? {} : { timeMs: durationMs(span.time) }
  for (const seed of seedsOf(span, subject)) {
    if ('swarm' in subject) yield drawSearchPlan(seed, { ...subject.swarm, ...time })
    else {
      const plan = compileScenario(subject, { seed, ...time, catalogue: simCatalogue })
      expectTopics(plan)
      yield repeated(plan, span)
    }
  }
}

function expectTopics({ topics, workloads }: Plan): void {
  const writer = simCatalogue.workloads.find(
    ({ name, isWriter }) => isWriter && workloads.some(({ kind }) => kind === name),
  )
  if (writer !== undefined && topics.length === 0)
    throw new ScenarioError('topics', `the workload ${writer.name} needs at least one topic`)
}

function repeated(plan: Plan, { seeds = 1 }: Span): Plan {
  if (seeds === 1 || isRepeatable(plan)) return plan
  throw new ScenarioError(
    'expect',
    'with several seeds each command needs a reset, which empties its store before each run: { command: …, reset: rm -f store.db }',
  )
}

function* seedsOf({ seed, seeds = 1 }: Span, subject: Subject): Generator<string> {
  const own = 'swarm' in subject ? undefined : subject.seed
  const first = String(seed ?? own ?? 1)
  const number = /^\d+$/.test(first) ? Number(first) : undefined
  for (let at = 0; at < seeds; at++) {
    if (at === 0) yield first
    else yield number === undefined ? `${first}+${at}` : String(number + at)
  }
}
