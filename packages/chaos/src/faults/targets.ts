// Resolves targets to the brokers and links that they currently mean.

import type { Random } from '@actorlog/io-interfaces'
import type { BrokersTarget, LinkTarget, Target } from '../plan/target.ts'
import type { World } from '../world/world.ts'

/**
 * Ids of the targeted brokers, without duplicates; empty when the target currently matches none. `there` is the broker
 * at which the fault's trigger occurred.
 */
export function brokersOf(
  world: Pick<World, 'cluster'>,
  target: Target,
  random: Random,
  there?: number,
): readonly number[] {
  if ('disk' in target) return brokersOf(world, target.disk, random, there)
  if ('there' in target && there !== undefined) return [there]
  if ('links' in target || 'client' in target || 'cluster' in target) return []
  if ('calls' in target) {
    const { broker } = target.calls
    return broker === undefined ? world.cluster.brokers : brokersOf(world, broker, random)
  }
  const found = meant(world, target, random).filter((broker) => broker >= 0)
  return [...new Set(found)]
}

/** The targeted links, with their directions. */
export function linksOf(
  world: Pick<World, 'cluster'>,
  target: Target,
  random: Random,
): readonly { readonly from: string; readonly to: string }[] {
  if (!('links' in target)) return []
  const from = partiesOf(world, target.links.from, random)
  const to = partiesOf(world, target.links.to, random)
  const there = from.flatMap((a) => to.filter((b) => a !== b).map((b) => ({ from: a, to: b })))
  if (target.links.isOneWay === true) return there
  const all = [...there, ...there.map((link) => ({ from: link.to, to: link.from }))]
  return [...new Map(all.map((link) => [`${link.from}>${link.to}`, link])).values()]
}

function partiesOf(
  world: Pick<World, 'cluster'>,
  end: LinkTarget['from'],
  random: Random,
): readonly string[] {
  if (!('clients' in end)) return brokersOf(world, end, random).map((broker) => `broker-${broker}`)
  const clients = end.clients === 'all' ? world.cluster.clients : end.clients
  return clients.map((client) => `client-${client}`)
}

function meant(
  world: Pick<World, 'cluster'>,
  target: BrokersTarget,
  random: Random,
): readonly number[] {
  const { cluster } = world
  const { brokers } = cluster
  if ('broker' in target) return [target.broker]
  if ('leaderOf' in target) return [cluster.partition(...target.leaderOf)?.leader ?? -1]
  if ('followerOf' in target) {
    const [topic, partition, nth] = target.followerOf
    const known = cluster.partition(topic, partition)
    const followers = known?.replicas.filter((broker) => broker !== known.leader) ?? []
    return followers.length === 0 ? [] : [followers[nth % followers.length] as number]
  }
  if ('controller' in target) return [cluster.controller()]
  if ('coordinatorOf' in target) return [cluster.coordinatorOf(target.coordinatorOf.group)]
  if ('any' in target || 'there' in target) return [brokers[random.below(brokers.length)] as number]
  if ('all' in target) return brokers
  if ('several' in target) return target.several.flatMap((each) => meant(world, each, random))
  const minority = Math.max(1, Math.floor((brokers.length - 1) / 2))
  const count = 'minority' in target ? minority : brokers.length - minority
  return drawn(brokers, count, random)
}

function drawn(from: readonly number[], count: number, random: Random): readonly number[] {
  const left = [...from]
  return Array.from({ length: count }, () => left.splice(random.below(left.length), 1)[0] as number)
}
