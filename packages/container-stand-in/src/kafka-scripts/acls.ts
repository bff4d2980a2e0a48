// `kafka-acls`: --add, --remove and --list.

import { createInterface } from 'node:readline'
import { CommandError } from '@actorlog/cli/command-parts'
import { storedAclWarnings } from '@actorlog/cli/script-parts'
import type { Acl, Admin } from '@actorlog/client'
import {
  type Change,
  changesOf,
  type Entry,
  principalsOf,
  RESOURCE_FLAGS,
  type Resource,
  resourcesOf,
} from './acl-flags.ts'
import { type Call, connected, print, type Script } from './script.ts'

const SUBJECTS = ['allow-principal', 'deny-principal', 'allow-host', 'deny-host']
const ROLES = ['producer', 'consumer', 'idempotent']
const ACTIONS = {
  add: [...SUBJECTS, ...ROLES],
  remove: [...SUBJECTS, ...ROLES],
  list: ['principal'],
}

export const acls: Script = {
  flags: {
    switches: [...Object.keys(ACTIONS), ...ROLES, 'cluster', 'force'],
    valued: [
      ...Object.keys(RESOURCE_FLAGS),
      ...SUBJECTS,
      'principal',
      'operation',
      'resource-pattern-type',
    ],
  },
  failureText: (message) => `Error while executing ACL command: ${message}`,
  async run(call) {
    const action = call.flags.action(ACTIONS)
    if (action === 'list') return await list(call)
    const changes = changesOf(call.flags)
    await connected(call, async ({ admin }) => {
      for (const change of changes) await { add, remove }[action](call, admin, change)
    })
  },
}

async function add(call: Call, admin: Admin, { resource, entries }: Change): Promise<void> {
  const existing = new Set((await admin.listAcls(resource)).map(entryText))
  const name = resourceText(resource)
  const pattern = resource.pattern === 'prefixed' ? 'prefixed' : 'literal'
  const added: Required<Acl>[] = []
  for (const entry of entries) {
    const text = entryText(entry)
    if (existing.has(text)) print(call, `Acl (pattern=${name}, entry=${text}) already exists.`)
    else added.push({ ...resource, ...entry, pattern })
  }
  if (added.length === 0) return
  print(call, `Adding ACLs for resource \`${name}\`: `, ` ${entryLines(added)}`, '')
  await admin.createAcls(added)
  for (const warning of new Set(await storedAclWarnings(admin, added))) call.warn(warning)
}

async function remove(call: Call, admin: Admin, { resource, entries }: Change): Promise<void> {
  const isAll = entries.length === 0
  if (!call.flags.has('force')) {
    const what = isAll ? 'delete all ACLs for' : `remove ACLs: \n ${entryLines(entries)}\n from`
    print(
      call,
      `Are you sure you want to ${what} resource filter \`${resourceText(resource)}\`? (y/n)`,
    )
    if (!(await saysYes(call))) return
  }
  for (const entry of isAll ? [{}] : entries) await admin.deleteAcls({ ...resource, ...entry })
}

async function saysYes({ io }: Call): Promise<boolean> {
  if (io.stdin.isTTY !== true) {
    throw new CommandError('--remove needs --force when stdin is not a terminal', {
      code: 'REFUSED',
      exitCode: 1,
    })
  }
  if (io.stdin.readableEnded) return false
  const lines = createInterface({ input: io.stdin, signal: io.interrupted })
  try {
    for await (const line of lines) return line.toLowerCase() === 'y'
    return false
  } finally {
    lines.close()
  }
}

async function list(call: Call): Promise<void> {
  const resources = resourcesOf(call.flags)
  const principals = principalsOf(call.flags, 'principal')
  const found = await connected(call, ({ admin }) =>
    Promise.all((resources.length === 0 ? [{}] : resources).map((it) => admin.listAcls(it))),
  )
  if (principals.length === 0) printAcls(call, found.flat())
  for (const principal of principals) {
    print(call, `ACLs for principal \`${principal}\``)
    printAcls(
      call,
      found.flat().filter((it) => it.principal === principal),
    )
  }
}

function printAcls(call: Call, found: readonly Required<Acl>[]): void {
  const byResource = new Map<string, Entry[]>(found.map((it) => [resourceText(it), []]))
  for (const acl of found) byResource.get(resourceText(acl))?.push(acl)
  for (const [name, entries] of byResource)
    print(call, `Current ACLs for resource \`${name}\`:`, entryLines(entries), '')
}

/** Each entry once, although several filters may have found it. */
function entryLines(entries: readonly Entry[]): string {
  return [...new Set(entries.map((it) => `\t${entryText(it)}`))].join('\n')
}

function entryText({ principal, host, operation, permission }: Entry): string {
  return `(principal=${principal}, host=${host}, operation=${javaName(operation)}, permissionType=${javaName(permission)})`
}

function resourceText({ resourceType, resourceName, pattern }: Resource): string {
  return `ResourcePattern(resourceType=${javaName(resourceType)}, name=${resourceName}, patternType=${javaName(pattern ?? 'any')})`
}

function javaName(word: string): string {
  return word.toUpperCase().replaceAll('-', '_')
}
