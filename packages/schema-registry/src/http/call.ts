// What the routes share: a request, the checks of its caller's permissions, and the forms of responses.

import type { IncomingMessage } from 'node:http'
import { RegistryError } from '../api.ts'
import { contextOf, qualified, withoutContext } from '../decisions/contexts.ts'
import { guidOf } from '../decisions/guid.ts'
import { formatted } from '../decisions/parsing.ts'
import type { StoredVersion } from '../decisions/records.ts'
import type { SchemaStore } from '../store/store.ts'
import { type Caller, type Operation, topicsOf } from './access.ts'
import { scopeOf } from './request.ts'

/** What the routes use of a store. */
export type Store = Pick<SchemaStore, 'read' | 'write' | 'clusterId'>

/** One request. */
export interface Call {
  readonly store: Store
  readonly caller: Caller
  /** The prefix of the context that the path begins with, or empty. */
  readonly context: string
  readonly params: Readonly<Record<string, string | undefined>>
  readonly query: URLSearchParams
  readonly incoming: IncomingMessage
}

/** Resolves to the response's JSON; a string is sent as it is, and undefined as no content. */
type Handler = (call: Call) => Promise<unknown>

export type Routes = Record<string, Partial<Record<'GET' | 'POST' | 'PUT' | 'DELETE', Handler>>>

export async function expectPermitted(
  { caller }: Call,
  operation: Operation,
  subjects: readonly (string | null)[],
): Promise<void> {
  const permitted = await caller.permitted(operation, subjects)
  const denied = subjects.find((it) => !permitted.has(it))
  if (denied === undefined) return
  const what = denied === null ? 'the registry' : `the subject '${denied}'`
  const topics = topicsOf(denied).join(' or ')
  throw new RegistryError(
    'FORBIDDEN',
    `User is denied operation ${operation} on ${what}: it needs an ACL to ${operation} the topic ${topics}`,
  )
}

export async function readable<Item extends { readonly subject: string }>(
  { caller }: Call,
  items: readonly Item[],
): Promise<Item[]> {
  const permitted = await caller.permitted(
    'read',
    items.map((it) => it.subject),
  )
  return items.filter((it) => permitted.has(it.subject))
}

/** Whether a subject has the request's `subjectPrefix`, in which `:*:` stands for any context. */
export function hasPrefix(
  { query, context, params }: Call,
  subject: string,
  byDefault = '',
): boolean {
  const given = query.get('subjectPrefix') ?? (params['within'] === undefined ? byDefault : context)
  if (given.startsWith(':*:')) return withoutContext(subject).startsWith(given.slice(3))
  const prefix = scopeOf(given, context)
  return contextOf(subject) === contextOf(prefix) && subject.startsWith(prefix)
}

export function wantsDeleted(call: Call): boolean {
  return flag(call, 'deleted') || flag(call, 'deletedOnly')
}

export function visible(call: Call, versions: readonly StoredVersion[]): StoredVersion[] {
  return versions.filter((it) => (it.deleted ? wantsDeleted(call) : !flag(call, 'deletedOnly')))
}

/** The schema's text in the request's `format`. */
export async function textOf({ query, store }: Call, stored: StoredVersion): Promise<string> {
  const format = query.get('format')
  return format ? await store.read((state) => formatted(state, stored, format)) : stored.schema
}

export async function shown(call: Call, stored: StoredVersion): Promise<Record<string, unknown>> {
  const isQualified = call.query.get('referenceFormat') === 'qualified'
  return { ...described(stored, isQualified), schema: await textOf(call, stored) }
}

/** With `isQualified`, references name their context. */
export function described(stored: StoredVersion, isQualified = false): Record<string, unknown> {
  const { subject, version, id, schemaType, metadata, ruleSet, schema, ts, deleted } = stored
  const references = stored.references.map((it) =>
    isQualified ? { ...it, subject: qualified(it.subject, subject) } : it,
  )
  return {
    ...{ subject, version, id, guid: guidOf(stored), schemaType },
    ...(references.length > 0 && { references }),
    ...{ metadata, ruleSet, schema, ts, deleted },
  }
}

export function flag({ query }: Call, name: string): boolean {
  return query.get(name)?.toLowerCase() === 'true'
}

export function page<Item>({ query }: Call, items: readonly Item[]): Item[] {
  const [offset, limit] = [Number(query.get('offset') ?? 0), Number(query.get('limit') ?? -1)]
  if (!Number.isInteger(offset) || !Number.isInteger(limit) || offset < 0)
    throw new RegistryError('BAD_REQUEST', 'offset and limit must be whole numbers')
  return items.slice(offset, limit <= 0 ? undefined : offset + limit)
}
