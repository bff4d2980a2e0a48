// Connects to `localhost` without asking the system. Its lookups run on libuv's pool, where a new connection would wait
// for all the work that the user's program has queued. The name always means the loopback addresses (RFC 6761).

import type { LookupFunction, TcpNetConnectOpts } from 'node:net'
import process from 'node:process'

const LOOPBACKS = [
  { address: '127.0.0.1', family: 4 },
  { address: '::1', family: 6 },
]

const lookup: LookupFunction = (_host, { all }, done) =>
  process.nextTick(() => (all === true ? done(null, LOOPBACKS) : done(null, '127.0.0.1', 4)))

/**
 * Both addresses are tried, whatever the process has set. Loopback refuses at once, or on Windows after 2 s, so Node's
 * 250 ms for an attempt would only give up a good connection of a thread that was busy.
 */
const BOTH_ADDRESSES = { lookup, autoSelectFamily: true, autoSelectFamilyAttemptTimeout: 10_000 }

/** The options of `connect` that find `host`. */
export function lookupOptions(
  host: string,
): Pick<TcpNetConnectOpts, 'lookup' | 'autoSelectFamily' | 'autoSelectFamilyAttemptTimeout'> {
  return host.toLowerCase() === 'localhost' ? BOTH_ADDRESSES : {}
}
