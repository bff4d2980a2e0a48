// The flags of `chaos run` that describe an application's services, outputs and requests, as fields of a scenario.

import { HTTP_WORKLOAD } from '@actorlog/chaos/plan'
import type { Scenario } from '@actorlog/chaos/scenario'
import { usageError } from '../command-error.ts'

const DEFAULT_BODY = '{"id":"{{id}}","n":{{n}},"amount":{{random}}}'
/** The port that is written into an application, and where the service really is. */
const FIXED = /^(?:localhost:|127\.0\.0\.1:)?(\d+)=(.+)$/s

/** The values of those flags. */
export interface ServiceFlags {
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
  const { service, stored, total, receiver, http: url, header, body, accept } = flags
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
  if (header.length > 0 && url === undefined) throw usageError('--header needs --http, the URL')
  const headers = header.length > 0 && { headers: Object.fromEntries(header.map(headerOf)) }
  const added = {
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
  return { ...scenario, ...Object.fromEntries(fields) }
}

function headerOf(text: string): [name: string, value: string] {
  const [, name, value] = /^([^\s:]+):\s*(.*)$/s.exec(text) ?? []
  if (name !== undefined && value !== undefined) return [name, value]
  // Not quoted, since it may hold a token.
  throw usageError("--header takes a name, a colon and a value, as in 'Idempotency-Key: {{id}}'")
}
