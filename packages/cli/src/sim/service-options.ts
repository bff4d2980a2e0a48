// The flags of `chaos run` that describe an application's services, outputs and requests, as fields of a scenario.

import { FEED_WORKLOAD, HTTP_WORKLOAD, ROLES } from '@actorlog/chaos/plan'
import type { Scenario } from '@actorlog/chaos/scenario'
import { usageError } from '../command-error.ts'
import { milliseconds } from '../globals.ts'

const DEFAULT_BODY = '{"id":"{{id}}","n":{{n}},"amount":{{random}}}'
/** The port that is written into an application, and where the service really is. */
const FIXED = /^(?:localhost:|127\.0\.0\.1:)?(\d+)=(.+)$/s

/** The values of those flags. */
export interface ServiceFlags {
  readonly database?: readonly string[]
  readonly ignoreTable?: readonly string[]
  readonly jobInterval?: string
  readonly within?: string
  readonly role?: readonly string[]
  readonly service: readonly string[]
  readonly stored: readonly string[]
  readonly total: readonly string[]
  readonly receiver: readonly string[]
  readonly header: readonly string[]
  readonly http?: string
  readonly body?: string
  readonly accept: readonly string[]
}

/** The scenario with what the flags add to it. */
export function withServiceFlags(scenario: Scenario, flags: ServiceFlags): Scenario {
  const { database = [], service, stored, total, receiver, http: url, header, body, accept } = flags
  // The value is not quoted, since a URL in the place of its variable may hold a password.
  for (const [flag, names] of Object.entries({
    service: service.filter((it) => !FIXED.test(it)),
    receiver,
  }))
    if (names.some((name) => !/^[A-Za-z_]\w*$/.test(name)))
      throw usageError(
        `--${flag} takes the name of a variable, without $${flag === 'service' ? ', or PORT=ADDRESS' : ''}`,
        `actorlog chaos run --${flag} ${flag === 'service' ? 'DATABASE_URL' : 'API_URL'} -- node app.js`,
      )
  if (stored.some((line) => line.trim() === ''))
    throw usageError('--stored takes a command that prints the stored ids, one on each line')
  if (body !== undefined && url === undefined) throw usageError('--body needs --http, the URL')
  if (total.some((line) => line.trim() === ''))
    throw usageError('--total takes a command that prints one number')
  if (database.some((word) => /^\s*$|^\$/.test(word)))
    throw usageError(
      '--database takes the name of a variable, without $; or a URL; or the path of a file of SQLite',
      'actorlog chaos run --database DATABASE_URL -- node app.js',
    )
  const headers = header.length > 0 && { headers: Object.fromEntries(header.map(headerOf)) }
  const added = {
    databases: [...new Set(database)].map(databaseOf),
    ignoreTables: [...new Set(flags.ignoreTable?.flatMap((names) => names.split(',')))],
    services: [...new Set(service)].map((env) => {
      const [, port, address] = FIXED.exec(env) ?? []
      return port === undefined ? { env } : { listen: Number(port), address }
    }),
    totals: [...new Set(total)].map((command) => ({ command })),
    expect: [
      ...[...new Set(stored)].map((each) => ({ to: { stored: each } })),
      ...[...new Set(receiver)].map((each) => ({ to: { receiver: each } })),
    ],
    workloads:
      url === undefined
        ? []
        : [{ kind: HTTP_WORKLOAD, params: { url, body: body ?? DEFAULT_BODY, ...headers } }],
    accept,
  }
  const fields = Object.entries(added).flatMap(([name, items]) => {
    const given: unknown = Reflect.get(scenario, name) ?? []
    // A field that is no list is reported when the scenario is compiled.
    return items.length > 0 && Array.isArray(given) ? [[name, [...given, ...items]]] : []
  })
  const jobInterval = milliseconds(flags.jobInterval, '--job-interval')
  const within = milliseconds(flags.within, '--within')
  const changed: Scenario = {
    ...scenario,
    ...Object.fromEntries(fields),
    ...(jobInterval !== undefined && { jobInterval }),
    ...(within !== undefined && { heal: { ...scenario.heal, within } }),
    ...(flags.role?.[0] !== undefined && {
      roles: { ...scenario.roles, ...declaredRoles(flags) },
    }),
  }
  return headers && url === undefined ? withFedHeaders(changed, headers.headers) : changed
}

/** Those of `--role`. The last for a name counts. */
export function declaredRoles({ role = [] }: Pick<ServiceFlags, 'role'>): Scenario['roles'] {
  return Object.fromEntries(role.flatMap(rolesOf))
}

function rolesOf(word: string): [name: string, role: (typeof ROLES)[number]][] {
  const [, name, given] = /^(.+)=([^=]*)$/s.exec(word) ?? []
  const role = ROLES.find((each) => each === given)
  // The name of a table may have a comma, which `table:` keeps.
  const names = name?.startsWith('table:') ? [name] : name?.split(',')
  if (names?.every(Boolean) && role !== undefined) return names.map((each) => [each, role])
  throw usageError(
    `--role takes the name of a topic or table, = and one of ${ROLES.join(', ')}`,
    'actorlog chaos run --role orders.failed=dead-letters -- node app.js',
  )
}

/** `VARIABLE`, an address, `VARIABLE=ADDRESS` or `PORT=ADDRESS`. */
export function databaseOf(word: string): NonNullable<Scenario['databases']>[number] {
  if (/^[A-Za-z_]\w*$/.test(word)) return { env: word }
  const [, port, fixed = ''] = FIXED.exec(word) ?? []
  if (port !== undefined) return { listen: Number(port), address: fixed }
  // In `host=localhost dbname=shop` and `Host=localhost;Database=shop`, the first word is no variable.
  const [, env, address = ''] = /^(?!HOST=|SERVER=)([A-Z_][A-Z\d_]*)=(.+)$/s.exec(word) ?? []
  return env === undefined ? { address: word } : { env, address }
}

/** Without `--http`, the headers are those of the fed records. They replace headers of a file with the same name. */
function withFedHeaders(scenario: Scenario, headers: Readonly<Record<string, string>>): Scenario {
  const { workloads = [] } = scenario
  if (!Array.isArray(workloads)) return scenario
  if (!workloads.some((each) => each?.kind === FEED_WORKLOAD))
    throw usageError(
      '--header needs --feed, for the headers of its records, or --http, for those of the requests',
      'actorlog chaos run --feed orders=orders.jsonl -H type:OrderCreated -- node app.js',
    )
  return {
    ...scenario,
    workloads: workloads.map((each) => {
      if (each?.kind !== FEED_WORKLOAD) return each
      const all = Object.assign({}, each.params?.['headers'], headers)
      return { ...each, params: { ...each.params, headers: all } }
    }),
  }
}

/** `name:value` or `name=value`, as for `produce`; the first of the two signs ends the name. */
function headerOf(text: string): [name: string, value: string] {
  const [, name, value] = /^([^\s:=]+)(?::\s*|=)(.*)$/s.exec(text) ?? []
  if (name !== undefined && value !== undefined) return [name, value]
  // Not quoted, since it may hold a token.
  throw usageError(
    "--header takes a name, a colon or = and a value, as in 'Idempotency-Key: {{id}}'",
  )
}
