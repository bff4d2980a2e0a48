// Checks the target of a fault against a live cluster, resolves it once, and puts it into words.

import type { Cluster } from '@actorlog/broker'
import { brokersOf, linksOf } from '@actorlog/chaos/faults'
import type { CallTarget, Target } from '@actorlog/chaos/plan'
import type { ParsedFault } from '@actorlog/chaos/scenario'
import type { World } from '@actorlog/chaos/world'
import { ActorlogError } from '@actorlog/client'
import type { Random } from '@actorlog/io-interfaces'

/** A broker cannot tell which program a connection belongs to, so all clients are one party. */
export const CLIENTS = 0
export const CLIENTS_PARTY: string = `client-${CLIENTS}`

const ROLES = ['leaderOf', 'followerOf', 'controller', 'coordinatorOf', 'topic']
const CLIENT_LINKS: Target = { links: { from: { clients: 'all' }, to: { any: 'broker' } } }

/** What a target means at the moment of the injection. */
export interface Aim {
  readonly brokers: readonly number[]
  readonly links: ReturnType<typeof linksOf>
  readonly words: string
}

/** Refuses a target that could never be hit; a fault of bytes is by default aimed at the links that carry some. */
export function checkTarget(
  parsed: ParsedFault,
  isDefault: boolean,
  cluster: Cluster,
): ParsedFault {
  const { kind, target } = parsed
  const ids = [...cluster.brokers, ...cluster.controllers].map(({ id }) => id)
  const fields = fieldsOf(target)
  for (const [name, value] of fields) {
    if (name === 'broker' && typeof value === 'number' && !ids.includes(value)) {
      const text = `unknown broker ${value}; the cluster has ${ids.join(', ')}`
      throw new ActorlogError('UNKNOWN_BROKER', text)
    }
    if ((name === 'client' && value !== 'any') || (name === 'clients' && value !== 'all'))
      throw invalid('a live cluster does not number its clients', 'use clients, or a clientId')
    if (name === 'plane' && value === 'peer')
      throw invalid('requests between brokers are messages', 'aim a network fault at their link')
  }
  if (kind.isOfBytes !== true || fields.some(([name]) => name === 'clients')) return parsed
  if (isDefault) return { ...parsed, target: CLIENT_LINKS }
  throw invalid(
    `${kind.name} acts on bytes, which only links of clients carry`,
    'aim it at clients',
  )
}

/** Whether the fault must know leaders, coordinators or topics. */
export function needsRoles({ kind, target }: ParsedFault): boolean {
  return kind.family === 'cluster' || fieldsOf(target).some(([name]) => ROLES.includes(name))
}

/** Throws UNKNOWN_TARGET if nothing has the role at the moment. */
export function aimOf(world: Pick<World, 'cluster'>, { target }: ParsedFault, random: Random): Aim {
  const brokers = brokersOf(world, target, random)
  const links = linksOf(world, target, random)
  if ('cluster' in target) return { brokers, links, words: 'cluster' }
  if ('client' in target) return { brokers, links, words: 'clients' }
  if (brokers.length + links.length === 0) {
    const hint = 'check the names; a link needs two different ends, and a role someone who has it'
    const text = `nothing matches the target ${JSON.stringify(target)}`
    throw new ActorlogError('UNKNOWN_TARGET', text, { hint })
  }
  const names = brokers.map((broker) => `broker-${broker}`).join(', ')
  if ('calls' in target) return { brokers, links, words: callWords(target.calls, names) }
  return { brokers, links, words: 'links' in target ? linkWords(links) : names }
}

/** A place where a fault has acted, for people. */
export function placeWords(where: string): string {
  return where.replaceAll(CLIENTS_PARTY, 'clients')
}

function callWords({ api, broker, topic, clientId }: CallTarget, names: string): string {
  return [
    api === 'any' ? 'all requests' : api,
    ...(topic === undefined ? [] : [`for ${topic}`]),
    ...(clientId === undefined ? [] : [`from ${clientId}`]),
    ...(broker === undefined ? [] : [`to ${names}`]),
  ].join(' ')
}

function linkWords(links: Aim['links']): string {
  const words = links.flatMap(({ from, to }, at) => {
    const back = links.findIndex((other) => other.from === to && other.to === from)
    if (back < 0) return [`${from} > ${to}`]
    return back > at ? [`${from} <> ${to}`] : []
  })
  return placeWords(words.join(', '))
}

/** All fields, at any depth. */
function fieldsOf(value: unknown): (readonly [string, unknown])[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap((field) => [field, ...fieldsOf(field[1])])
}

function invalid(message: string, hint: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', message, { hint })
}
