// The routes under /subjects and /compatibility.

import { InvalidSchemaError } from '@actorlog/record-schemas'
import { check } from '../decisions/check.ts'
import { checkRules } from '../decisions/contract.ts'
import { deleteSubject, deleteVersion } from '../decisions/delete.ts'
import { findVersions, findWithMetadata, searchVersion } from '../decisions/find.ts'
import { lookUp } from '../decisions/look-up.ts'
import type { SchemaRequest } from '../decisions/parsing.ts'
import type { StoredVersion } from '../decisions/records.ts'
import { findRegistered, register } from '../decisions/register.ts'
import type { RegistryState } from '../decisions/state.ts'
import type { Operation } from './access.ts'
import {
  type Call,
  expectPermitted,
  flag,
  hasPrefix,
  page,
  type Routes,
  shown,
  textOf,
  visible,
  wantsDeleted,
} from './call.ts'
import { schemaRequestOf, subjectOf, versionOf } from './request.ts'

const compatibilityRoutes: Routes[string] = {
  async POST(call) {
    const [named, request] = [await subjectFor(call, 'read'), await schemaFor(call)]
    const given = call.params['version']
    const version = given === undefined ? undefined : versionOf(given)
    const isVerbose = flag(call, 'verbose')
    const messages = await reading(call, named, (state, subject) => {
      try {
        return check(state, subject, request, version)
      } catch (error) {
        if (!isVerbose || !(error instanceof InvalidSchemaError)) throw error
        return [`Invalid schema: ${error.message}`]
      }
    })
    return { is_compatible: messages.length === 0, ...(isVerbose && { messages }) }
  },
}

export const subjectRoutes: Readonly<Routes> = {
  '/subjects': {
    async GET(call) {
      const all = await call.store.read((state) => {
        const live = new Set(flag(call, 'deletedOnly') ? state.subjects(false) : [])
        return state
          .subjects(wantsDeleted(call))
          .filter((it) => hasPrefix(call, it, ':*:') && !live.has(it))
      })
      const permitted = await call.caller.permitted('read', all)
      return page(
        call,
        all.filter((it) => permitted.has(it)),
      )
    },
  },
  '/subjects/:subject': {
    async POST(call) {
      const [named, request] = [await subjectFor(call, 'read'), await schemaFor(call)]
      const stored = await reading(call, named, (state, subject) =>
        lookUp(state, subject, request, flag(call, 'deleted')),
      )
      return shown(call, stored)
    },
    async DELETE(call) {
      const subject = await changedSubject(call)
      return call.store.write((state) => deleteSubject(state, subject, flag(call, 'permanent')))
    },
  },
  '/subjects/:subject/metadata': {
    async GET(call) {
      const values = call.query.getAll('value')
      const keys = call.query.getAll('key').slice(0, values.length)
      const wanted = keys.map((key, at) => [key, values[at] ?? ''] as const)
      const stored = await reading(call, await subjectFor(call, 'read'), (state, subject) =>
        findWithMetadata(state, subject, wanted, flag(call, 'deleted')),
      )
      return shown(call, stored)
    },
  },
  '/subjects/:subject/versions': {
    async GET(call) {
      const isSigned = flag(call, 'deletedAsNegative')
      const all = await reading(call, await subjectFor(call, 'read'), (state, subject) =>
        findVersions(state, subject, isSigned || wantsDeleted(call)),
      )
      return page(call, isSigned ? all : visible(call, all)).map((it) =>
        isSigned && it.deleted ? -it.version : it.version,
      )
    },
    async POST(call) {
      const [named, request] = [await subjectFor(call, 'write'), await schemaFor(call)]
      // Producers register at every start. What exists is answered without waiting for other writes, or the brokers.
      const { subject, existing } = await reading(
        call,
        named,
        (state, subject) => ({ subject, existing: findRegistered(state, subject, request) }),
        'write',
      )
      if (existing !== undefined) return shown(call, existing)
      checkRules(request.ruleSet)
      const stored = await call.store.write((state, timestamp) =>
        register(state, subject, request, timestamp),
      )
      return shown(call, stored)
    },
  },
  '/subjects/:subject/versions/:version': {
    GET: async (call) => shown(call, await versionFor(call)),
    async DELETE(call) {
      const [subject, version] = [
        await changedSubject(call),
        versionOf(call.params['version'] ?? ''),
      ]
      return call.store.write((state) =>
        deleteVersion(state, subject, version, flag(call, 'permanent')),
      )
    },
  },
  '/subjects/:subject/versions/:version/schema': {
    GET: async (call) => textOf(call, await versionFor(call)),
  },
  '/subjects/:subject/versions/:version/referencedby': {
    async GET(call) {
      const { subject, version } = await versionFor(call, true)
      const all = await call.store.read((state) => state.referrers(subject, [version]))
      return page(
        call,
        [...new Set(visible(call, all).map((it) => it.id))].sort((a, b) => a - b),
      )
    },
  },
  '/compatibility/subjects/:subject/versions': compatibilityRoutes,
  '/compatibility/subjects/:subject/versions/:version': compatibilityRoutes,
}

async function subjectFor(call: Call, operation: Operation): Promise<string> {
  const subject = subjectOf(call.params['subject'] ?? '', call.context)
  await expectPermitted(call, operation, [subject])
  return subject
}

/** Reads about a subject, or about the one that it is an alias of; the caller then needs permission for both. */
async function reading<Reply>(
  call: Call,
  named: string,
  query: (state: RegistryState, subject: string) => Reply,
  operation: Operation = 'read',
): Promise<Reply> {
  // A refusal may quote the subject's schemas, so nothing is asked before the permission is known.
  for (let subject = named; ;) {
    const permitted = subject
    const found = await call.store.read((state) => {
      subject = state.resolved(named)
      return subject === permitted || subject === named
        ? { reply: query(state, subject) }
        : undefined
    })
    if (found !== undefined) return found.reply
    await expectPermitted(call, operation, [subject])
  }
}

async function changedSubject(call: Call): Promise<string> {
  return reading(call, await subjectFor(call, 'write'), (_, subject) => subject, 'write')
}

async function schemaFor(call: Call): Promise<SchemaRequest> {
  const request = await schemaRequestOf(call.incoming)
  await expectPermitted(
    call,
    'read',
    request.references.map((it) => it.subject),
  )
  return { ...request, normalize: flag(call, 'normalize'), force: flag(call, 'force') }
}

async function versionFor(call: Call, orDeleted = flag(call, 'deleted')): Promise<StoredVersion> {
  const [named, version] = [await subjectFor(call, 'read'), versionOf(call.params['version'] ?? '')]
  // The latest version is one that is not deleted, unless the request asks for those too.
  const withDeleted = version === 'latest' ? flag(call, 'deleted') : orDeleted
  return reading(call, named, (state, subject) =>
    searchVersion(state, subject, version, withDeleted),
  )
}
