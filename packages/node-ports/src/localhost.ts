// Connects to `localhost` without asking the system. Its lookups run on libuv's pool, where a new connection would wait
// for all the work that the user's program has queued. The name always means the loopback addresses (RFC 6761).

import type { LookupFunction } from 'node:net'
import process from 'node:process'

const LOOPBACKS = [
  { address: '127.0.0.1', family: 4 },
  { address: '::1', family: 6 },
]

const lookup: LookupFunction = (_host, { all }, done) =>
  process.nextTick(() => (all === true ? done(null, LOOPBACKS) : done(null, '127.0.0.1', 4)))

/** The options of `connect` that find `host`. */
export function lookupOptions(host: string): { readonly lookup?: LookupFunction } {
  return host.toLowerCase() === 'localhost' ? { lookup } : {}
}
