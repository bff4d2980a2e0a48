// Parses the `http` workload.
import { ANYWHERE, type HttpParams, PORT_PLACEHOLDER } from '../plan/application.ts'
import type { Field } from './field.ts'
import { pathAt, templateAt } from './parse-application.ts'
import { ScenarioError } from './scenario-error.ts'

const RATE = { min: 0.01, max: 1_000 }
const DEFAULT_RATE = 10
const DEFAULT_TIMEOUT_MS = 10_000
const METHODS = ['POST', 'PUT', 'PATCH', 'DELETE', 'GET'] as const
const ID_PLACEHOLDERS = ['n', 'uuid', 'timestamp']
const PLACEHOLDERS = [...ID_PLACEHOLDERS, 'id', 'random']
/** The application is a process of this run, so a mistake in a file must not send load to another machine. */
const LOCAL_URL =
  /^http:\/\/(localhost|127(\.(25[0-5]|2[0-4]\d|1?\d?\d)){3}|\[::1\])(:([1-9]\d*|\{\{port\}\}))?([/?]|$)/
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/
const HEADER_VALUE = /^[\t\x20-\x7e]*$/

/** Its parameters; throws a ScenarioError. */
export function httpAt(field: Field): HttpParams {
  field.fields('url', 'method', 'body', 'headers', 'rate', 'timeout', 'id', 'to', 'as')
  const url = templateAt(field.of('url'), [...PLACEHOLDERS, 'port'])
  if (!LOCAL_URL.test(url) || !URL.canParse(url.replace(PORT_PLACEHOLDER, '1')))
    throw field.of('url').wrong('an address on this machine, such as http://localhost:8080/orders')
  const body = field.has('body') ? templateAt(field.of('body'), PLACEHOLDERS) : undefined
  const headers = headersAt(field.of('headers'))
  if (![url, body ?? '', ...Object.values(headers)].some((text) => /\{\{\s*id\s*\}\}/.test(text)))
    throw new ScenarioError(
      field.path,
      'needs {{id}} in its url, body or headers, at a place that the application copies to its record',
    )
  const id = field.has('id') ? templateAt(field.of('id'), ID_PLACEHOLDERS) : '{{uuid}}'
  if (!/\{\{\s*(n|uuid)\s*\}\}/.test(id) || !HEADER_VALUE.test(id))
    throw field.of('id').wrong('an ASCII template with {{n}} or {{uuid}}, so that the ids differ')
  const as = field.of('as').text(ANYWHERE) === ANYWHERE ? ANYWHERE : pathAt(field.of('as'))
  if (as === ANYWHERE && /^(\d|\{\{\s*n\s*\}\})*$/.test(id))
    throw field.of('as').wrong('a field such as value.id, since a number is found by chance')
  const to = field.of('to')
  const timeout = field.of('timeout').ms(DEFAULT_TIMEOUT_MS)
  if (timeout === 0) throw field.of('timeout').wrong('longer than 0')
  return {
    url,
    method: field.of('method').choice(METHODS, 'POST'),
    ...(body !== undefined && { body }),
    ...(field.has('headers') && { headers }),
    rate: field.of('rate').number(RATE, DEFAULT_RATE),
    timeout,
    id,
    to: Array.isArray(to.value) || to.isAbsent ? to.list().map((each) => each.text()) : to.text(),
    as,
  }
}

function headersAt(field: Field): Record<string, string> {
  const headers = field.entries().map(([name, each]) => {
    const value = templateAt(each, PLACEHOLDERS)
    // Not quoted in the error, since it may hold a token.
    if (!HEADER_NAME.test(name) || !HEADER_VALUE.test(value))
      throw new ScenarioError(each.path, 'must be a header of one line, in ASCII')
    return [name, value] as const
  })
  return Object.fromEntries(headers)
}
