// Does for a block of variables what the start scripts of the Apache, Confluent, Bitnami and wurstmeister images do.

import { existsSync } from 'node:fs'
import type { Provision } from '../provision.ts'
import { applyCommandResults, applyHostName, applyOldAddresses } from './addresses.ts'
import {
  applyBitnamiSasl,
  applyBitnamiTls,
  bitnamiPaths,
  NO_USERS,
  type ScramUsers,
} from './bitnami.ts'
import type { Block } from './block.ts'
import { applyJaasFile, namedJaasFile } from './jaas-file.ts'
import { applySecrets } from './secrets.ts'
import { topicsToCreate } from './topics.ts'
import { isBitnami, isNodeBlock } from './variables.ts'

/** Apache's image reads this. */
const MOUNTED_PROPERTIES = '/mnt/shared/config/server.properties'

/** What the flags and the configuration file have decided. */
export interface ImageContext {
  /** Other machines can connect, and no flag says what to tell them. */
  readonly needsHostName: boolean
  readonly hasUsers: boolean
  readonly hasPropertiesFile: boolean
}

/** What a block asks for besides settings. */
export interface ImageResult extends Pick<Provision, 'topics'>, ScramUsers {
  /** How many brokers the block of a node needs; undefined if it is not one. */
  readonly brokers: number | undefined
}

/** Adds the derived settings to the block. */
export function applyImageVariables(block: Block, context: ImageContext): ImageResult {
  applyFirstVoter(block)
  applyOldAddresses(block)
  applyCommandResults(block)
  if (context.needsHostName) applyHostName(block)
  applySecrets(block)
  const isOfBitnami = isBitnami(block.variables)
  if (isOfBitnami) applyBitnamiTls(block)
  const users = isOfBitnami ? applyBitnamiSasl(block, context.hasUsers) : NO_USERS
  const jaasFile = isOfBitnami ? undefined : namedJaasFile(block)
  if (jaasFile !== undefined) applyJaasFile(block, jaasFile)
  const topics = topicsToCreate(block)
  const mounted = [MOUNTED_PROPERTIES, ...bitnamiPaths(block, 'server.properties')]
  for (const path of context.hasPropertiesFile ? [] : new Set(mounted)) {
    // It may hold the authorizer or the passwords.
    if (existsSync(block.hostPath(path)))
      block.warnings.push(`${path} is not read without --properties ${path}`)
  }
  return {
    ...users,
    topics,
    brokers: isNodeBlock(block.variables) ? brokersOf(block, topics) : undefined,
  }
}

/** The block of one voter among several starts them all, so the ids begin with the lowest of theirs. */
function applyFirstVoter(block: Block): void {
  const voters =
    block
      .kafka('CONTROLLER_QUORUM_VOTERS')
      ?.value.match(/\d+(?=@)/g)
      ?.map(Number) ?? []
  for (const name of ['node.id', 'broker.id']) {
    if (block.isFromVariable(name) && voters.includes(Number(block.properties[name])))
      block.properties[name] = String(Math.min(...voters))
  }
}

/** One, unless the block speaks of other nodes or of more replicas. */
function brokersOf(block: Block, topics: Provision['topics']): number {
  const quorum =
    block.kafka('CONTROLLER_QUORUM_VOTERS') ?? block.kafka('CONTROLLER_QUORUM_BOOTSTRAP_SERVERS')
  const voters = quorum?.value.split(',').length ?? 1
  const roles = block.kafka('PROCESS_ROLES')?.value ?? 'broker,controller'
  if (voters > 1 || !roles.includes('broker') || !roles.includes('controller')) {
    block.warn(
      "these variables are for one node of several, but no other node can join: remove the other nodes' services",
    )
  }
  const replicas = Object.entries(block.properties).flatMap(([name, value]) =>
    /\.(replication\.factor|min\.isr)$|^min\.insync\.replicas$/.test(name) ? Number(value) : [],
  )
  return Math.max(voters, ...replicas, ...topics.map((topic) => topic.replicas ?? 1))
}
