// The flags for the console and its HTTP port, which `start` and `demo` share.

import { isIP } from 'node:net'
import { Option } from 'commander'
import { usageError } from '../command-error.ts'
import { wholeNumber } from '../globals.ts'
import type { HttpOptions } from './start-options.ts'

const usualPort = 9080
/** It moves no further, as brokers are usually at 9092. */
const usualPorts = Array.from({ length: 10 }, (_, index) => usualPort + index)

export function consolePortOption(): Option {
  return new Option(
    '--console-port <port>',
    `port of the console and the HTTP API, or auto; default: ${usualPort}, or the next free one`,
  )
}

export function httpOptions(flags: Readonly<Record<string, unknown>>): HttpOptions {
  const host = flags['consoleHost']
  if (typeof host === 'string' && isIP(host) === 0 && host !== 'localhost')
    throw usageError('--console-host must be an IP address of this machine, or 0.0.0.0 for all')
  const isOpen = typeof host === 'string' && host !== 'localhost' && host !== '127.0.0.1'
  return { hasConsole: flags['console'] !== false, ports: portsOf(flags), ...(isOpen && { host }) }
}

function portsOf(flags: Readonly<Record<string, unknown>>): number[] {
  const typed = flags['consolePort'] ?? (flags['port'] === 'auto' ? 'auto' : undefined)
  if (typed === undefined) return [...usualPorts, 0]
  if (typed === 'auto') return [0]
  const port = wholeNumber(String(typed), '--console-port', { min: 1, max: 65_535 })
  return [port ?? 0]
}
