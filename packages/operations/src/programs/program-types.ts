// What differs between entities and processors, for the commands and routes that serve both.

import { ActorlogError, type Client, type PartialOptions } from '@actorlog/client'
import {
  entityFailures,
  type FailureTools,
  listEntityKinds,
  listProcessors,
  processorFailures,
} from '@actorlog/stateful-system'
import { ExplainedError } from '@actorlog/user-io'

/** The tools of a type, and its words. */
export interface ProgramType {
  /** The name of its command. */
  readonly command: 'entity' | 'processor'
  /** For the name of one program and for an id in it, in JSON and in the heads of tables. */
  readonly fields: { readonly name: string; readonly id: string }
  /** What is blocked. */
  readonly work: string
  readonly unknown: { readonly noun: string; readonly code: string }
  readonly failures: FailureTools
  names(client: Client, options?: PartialOptions): Promise<string[]>
}

/** The codes for a topic that does not exist, or cannot. */
const MISSING = /^(UNKNOWN_TOPIC|INVALID_(TOPIC|ARGUMENT)|TOPIC_AUTHORIZATION)/

export const ENTITIES: ProgramType = {
  command: 'entity',
  fields: { name: 'kind', id: 'id' },
  work: 'message',
  unknown: { noun: 'kind of entity', code: 'UNKNOWN_ENTITY_KIND' },
  failures: entityFailures,
  names: (client, { timeout } = {}) => listEntityKinds(client, timeout ? { timeout } : {}),
}

export const PROCESSORS: ProgramType = {
  command: 'processor',
  fields: { name: 'processor', id: 'key' },
  work: 'record',
  unknown: { noun: 'processor', code: 'UNKNOWN_PROCESSOR' },
  failures: processorFailures,
  names: listProcessors,
}

/** Names the program, and not one of its topics, if that does not exist. */
export async function ofKnown<Result>(
  { command, unknown, names }: ProgramType,
  client: Client,
  name: string,
  read: Promise<Result>,
): Promise<Result> {
  try {
    return await read
  } catch (cause) {
    if (!(cause instanceof ActorlogError && MISSING.test(cause.code))) throw cause
    // If the cluster cannot list them either, the first error says why.
    if ((await names(client).catch(() => [name])).includes(name)) throw cause
    throw new ExplainedError(`there is no ${unknown.noun} '${name}'`, {
      code: unknown.code,
      tries: [`actorlog ${command} list`],
      cause,
    })
  }
}
