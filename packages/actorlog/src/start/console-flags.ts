// The flags for the console and its HTTP port, which `start` and `demo` share.

import { Option } from 'commander'
import { wholeNumber } from '../globals.ts'
import type { HttpOptions } from '../running-cluster.ts'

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
  const hasConsole = flags['console'] !== false
  const typed = flags['consolePort'] ?? (flags['port'] === 'auto' ? 'auto' : undefined)
  if (typed === undefined) return { hasConsole, ports: [...usualPorts, 0] }
  if (typed === 'auto') return { hasConsole, ports: [0] }
  const port = wholeNumber(String(typed), '--console-port', { min: 1, max: 65_535 })
  return { hasConsole, ports: [port ?? 0] }
}
