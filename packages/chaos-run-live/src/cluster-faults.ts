// Injects the faults of a plan that act on the cluster.

import { faultKind } from '@actorlog/chaos'
import type { PlannedFault } from '@actorlog/chaos/plan'
import { weakSends } from '@actorlog/chaos-run'
import type { InjectedFault } from '@actorlog/chaos-run/runner'
import { ActorlogError } from '@actorlog/client'
import { type RunContext, slept } from './run-context.ts'

/** Longer than an election after a broker was fenced. */
const TARGET = { tries: 20, gapMs: 500 }

/** Resolves when the fault is in effect. */
export async function injectFault(
  context: RunContext,
  seed: string,
  fault: PlannedFault,
  acted: (text: string) => void,
): Promise<InjectedFault> {
  const { id, target, params } = fault
  const kind = faultKind(fault.kind)?.name ?? fault.kind
  const isolated =
    kind === 'isolate-leader' ? await isolateLeader(context, fault, acted) : undefined
  if (isolated !== undefined) return isolated
  const injected = await whenTargetExists(
    () => context.cluster.chaos.inject({ kind, target, params, seed: `${seed} ${id}` }),
    (ms) => slept(ms, context.signal),
  )
  const words = Object.entries(injected.params).map(([name, value]) => `${name}=${String(value)}`)
  acted([injected.target, ...words].join(', '))
  return {
    hasFired: () => injected.fired > 0,
    heal: () => injected.heal().then(() => injected.fired),
  }
}

/** Moves the clocks of all brokers ahead, until the result is called. */
export async function advanceClocks({ cluster }: RunContext, ms: number): Promise<() => unknown> {
  const params = { ms, isBehind: false }
  const fault = await cluster.chaos.inject({ kind: 'skew', target: { all: 'brokers' }, params })
  return () => fault.heal()
}

/** Nobody has a role during an election, which an earlier fault or a busy machine may have caused. */
export async function whenTargetExists<Injected>(
  inject: () => Promise<Injected>,
  sleep: (ms: number) => Promise<boolean>,
): Promise<Injected> {
  for (let tries = 1; ; tries++) {
    try {
      return await inject()
    } catch (error) {
      const isVacant = error instanceof ActorlogError && error.code === 'UNKNOWN_TARGET'
      if (!isVacant || tries === TARGET.tries || !(await sleep(TARGET.gapMs))) throw error
    }
  }
}

/** The catalogue picks any partition; here it is the one named, or the last one written, without acks=all if any is. */
async function isolateLeader(
  { cluster, history, signal }: RunContext,
  { target, params }: PlannedFault,
  acted: (text: string) => void,
): Promise<InjectedFault | undefined> {
  const named = 'leaderOf' in target ? target.leaderOf : undefined
  const last = weakSends(history).at(-1) ?? history.sends.all.at(-1)
  const [topic, partition] = named ?? [last?.topic, last?.partition]
  if (params['from'] !== 'peers' || topic === undefined || partition === undefined) return undefined
  const id = await cluster.until.leader(topic, partition, { signal })
  const { brokers } = await cluster.admin.describeCluster({ signal })
  const others = brokers.map((each) => each.id).filter((each) => each !== id)
  if (others.length === 0) return undefined
  const injected = await cluster.chaos.partition([id], others)
  acted(`broker ${id}, the leader of ${topic}-${partition}, is cut off from the other brokers`)
  return { heal: () => injected.heal().then(() => 1) }
}
