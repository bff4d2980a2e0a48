// What the variables of Ryuk's container and the lines of its clients mean.
import { EngineError } from './errors.ts'
import { filterOf, type Listed } from './filters.ts'
import type { Texts } from './requests.ts'

const UNIT_MS: Readonly<Record<string, number>> = {
  h: 3_600_000,
  m: 60_000,
  s: 1000,
  ms: 1,
  us: 1e-3,
  µs: 1e-3,
  ns: 1e-6,
}
const AMOUNT = /(\d{1,20}(?:\.\d{1,20})?)([mnuµ]?s|m|h)/gy

/** Where Ryuk listens, and how long it waits for a client. */
export interface RyukSettings {
  readonly port: number
  readonly firstClientMs: number
  readonly nextClientMs: number
}

export function ryukSettings(env: Texts): RyukSettings {
  const durationMs = (name: string, usual: string): number => {
    const text = env[name] || usual
    if (text !== '0' && text.replace(AMOUNT, '') !== '')
      throw new EngineError(400, `${name} must be a duration such as ${usual}`)
    return [...text.matchAll(AMOUNT)].reduce(
      (sum, [, amount, unit = '']) => sum + Number(amount) * (UNIT_MS[unit] ?? 0),
      0,
    )
  }
  return {
    port: Number(env['RYUK_PORT'] || 8080),
    firstClientMs: durationMs('RYUK_CONNECTION_TIMEOUT', '60s'),
    nextClientMs: durationMs('RYUK_RECONNECTION_TIMEOUT', '10s'),
  }
}

/** A line has the form of a URL's query, such as `label=a%3Db&label=c`. A line without a filter selects nothing. */
export function filterOfLine(line: string): (item: Listed) => boolean {
  const query = new URLSearchParams(line)
  const filters = [...query.keys()].map((name) => [name, query.getAll(name)])
  return filters.length === 0 ? () => false : filterOf(Object.fromEntries(filters))
}
