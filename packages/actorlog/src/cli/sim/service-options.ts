// The flags of `chaos run` that describe an application's services, outputs and requests, as fields of a scenario.

import { HTTP_WORKLOAD } from '@actorlog/chaos/plan'
import type { Scenario } from '@actorlog/chaos/scenario'
import { usageError } from '../command-error.ts'

const DEFAULT_BODY = '{"id":"{{id}}","n":{{n}},"amount":{{random}}}'

/** The values of those flags. */
export interface ServiceFlags {
  readonly service: readonly string[]
  readonly stored: readonly string[]
  readonly receiver: readonly string[]
  readonly http?: string
  readonly body?: string
  readonly accept: readonly string[]
}

/** The scenario with what the flags add to it. */
export function withServiceFlags(scenario: Scenario, flags: ServiceFlags): Scenario {
  const { service, stored, receiver, http: url, body, accept } = flags
  // The value is not quoted, since a URL in the place of its variable may hold a password.
  for (const [flag, names] of Object.entries({ service, receiver }))
    if (names.some((name) => !/^[A-Za-z_]\w*$/.test(name)))
      throw usageError(
        `--${flag} takes the name of a variable, without $`,
        `actorlog chaos run --${flag} ${flag === 'service' ? 'DATABASE_URL' : 'API_URL'} -- node app.js`,
      )
  if (stored.some((line) => line.trim() === ''))
    throw usageError('--stored takes a command that prints the stored ids, one on each line')
  if (body !== undefined && url === undefined) throw usageError('--body needs --http, the URL')
  const added = {
    services: [...new Set(service)].map((env) => ({ env })),
    expect: [
      ...[...new Set(stored)].map((each) => ({ to: { stored: each } })),
      ...[...new Set(receiver)].map((each) => ({ to: { receiver: each } })),
    ],
    workloads:
      url === undefined
        ? []
        : [{ kind: HTTP_WORKLOAD, params: { url, body: body ?? DEFAULT_BODY } }],
    accept,
  }
  const fields = Object.entries(added).flatMap(([name, items]) => {
    const given: unknown = Reflect.get(scenario, name) ?? []
    // A field that is no list is reported when the scenario is compiled.
    return items.length > 0 && Array.isArray(given) ? [[name, [...given, ...items]]] : []
  })
  return { ...scenario, ...Object.fromEntries(fields) }
}
