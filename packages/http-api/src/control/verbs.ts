// The commands that a running cluster accepts, whether from a key at its terminal or over the control channel. They
// are validated and executed in one place.

import type { Cluster } from '@actorlog/broker'
import { brokerFault, faultsOf, partitionFault } from '@actorlog/fault-injector'
import { plural } from '@actorlog/user-io/text'

/** Injects or heals faults. */
export const chaosVerbs = ['kill', 'pause', 'resume', 'restart', 'cut', 'heal'] as const
export type ChaosVerb = (typeof chaosVerbs)[number]

/** How many brokers each verb takes. */
export const brokersOf: Readonly<Record<ChaosVerb, number>> = {
  kill: 1,
  pause: 1,
  resume: 1,
  restart: 1,
  cut: 2,
  heal: 0,
}

/** The verb was rejected because of the caller's input; the message is shown as is. */
export class VerbRefused extends Error {
  override readonly name = 'VerbRefused'
  /** `notFound`: there is no such broker. */
  readonly reason: 'usage' | 'notFound'

  constructor(reason: 'usage' | 'notFound', message: string) {
    super(message)
    this.reason = reason
  }
}

/** Validates the brokers, then executes the verb. Resolves to the id of the fault, if the verb begins one. */
export async function performVerb(
  cluster: Cluster,
  verb: ChaosVerb,
  brokers: readonly number[],
): Promise<string | undefined> {
  const wanted = brokersOf[verb]
  if (brokers.length !== wanted) {
    throw new VerbRefused(
      'usage',
      `${verb} takes ${plural(wanted, 'broker id')}, not ${brokers.length}`,
    )
  }
  const known = [...cluster.brokers, ...cluster.controllers].map(({ id }) => id)
  const unknown = brokers.find((id) => !known.includes(id))
  if (unknown !== undefined) {
    throw new VerbRefused(
      'notFound',
      `unknown broker ${unknown}; the cluster has ${known.join(', ')}`,
    )
  }
  const [a, b] = brokers as [number, number]
  if (verb === 'cut' && a === b) {
    throw new VerbRefused('usage', 'cut needs two different brokers')
  }
  return await carryOut(cluster, verb, a, b)
}

async function carryOut(
  cluster: Cluster,
  verb: ChaosVerb,
  a: number,
  b: number,
): Promise<string | undefined> {
  const faults = faultsOf(cluster)
  switch (verb) {
    case 'kill':
      return (await faults.inject(brokerFault(verb, a), { name: verb })).id
    case 'pause': {
      const state = [...cluster.brokers, ...cluster.controllers].find(({ id }) => id === a)?.state
      if (state !== 'running') throw new Error(`broker ${a} is ${state}`)
      return (await faults.inject(brokerFault(verb, a), { name: verb })).id
    }
    case 'cut': {
      const added = await faults.inject(partitionFault([a], [b]), { name: verb })
      // It takes the place of an earlier cut of the same link.
      for (const each of faults.list())
        if (each !== added && each.kind === verb && each.target === added.target) await each.heal()
      return added.id
    }
    case 'resume':
      await cluster.resume(a)
      return undefined
    case 'restart':
      await cluster.restart(a)
      return undefined
    case 'heal':
      await cluster.heal()
      await faults.healAll()
      return undefined
    default:
      return verb satisfies never
  }
}
