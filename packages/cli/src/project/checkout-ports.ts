// The ports of a cluster with `perCheckout`. Its first start reserves a block of ports, as the file `ports/FIRST.json`,
// and later starts use that block again, whichever other clusters run then.

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { runFolder } from '@actorlog/user-io/state-folder'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { listed } from '../life/claim.ts'
import { isFree } from '../start/ports.ts'

const BLOCK = 100
/** The brokers have the ports before these, which leaves room for `broker add`. */
const CONSOLE_AT = 50
const REGISTRY_AT = 51

/** Who wants a block. */
export interface Reservation {
  readonly name: string
  readonly checkout: string
  /** The lowest port that the block may begin with. */
  readonly from: number
}

/** The ports of a block, as the flags of `start` take them. */
export interface PortFlags {
  readonly port: string
  readonly consolePort: string
  readonly schemaRegistryPort: string
}

export async function reservedPorts(
  env: Io['env'],
  wanted: Reservation,
  brokers: number,
): Promise<PortFlags> {
  const first = await reserve(portsFolder(env), wanted, brokers)
  return {
    port: String(first),
    consolePort: String(first + CONSOLE_AT),
    schemaRegistryPort: String(first + REGISTRY_AT),
  }
}

/** Frees the block of a cluster, if it has one. */
export function releasePorts(env: Io['env'], name: string): void {
  const paths = listed(portsFolder(env)).map((entry) => join(portsFolder(env), entry))
  for (const path of paths) if (reservationIn(path)?.name === name) rmSync(path, { force: true })
}

function portsFolder(env: Io['env']): string {
  return join(dirname(runFolder(env)), 'ports')
}

async function reserve(folder: string, wanted: Reservation, brokers: number): Promise<number> {
  const pathOf = (first: number): string => join(folder, `${first}.json`)
  const taken: number[] = []
  for (const first of listed(folder).map((entry) => Number.parseInt(entry, 10))) {
    const held = reservationIn(pathOf(first))
    const isOwn = held?.name === wanted.name && held.checkout === wanted.checkout
    if (isOwn && held.from === wanted.from) return first
    if (isOwn || (held && !existsSync(held.checkout))) rmSync(pathOf(first), { force: true })
    else taken.push(first)
  }
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const needed = [...Array(brokers).keys(), CONSOLE_AT, REGISTRY_AT]
  for (let first = wanted.from; first + REGISTRY_AT <= 65_535; first += BLOCK) {
    if (taken.some((other) => Math.abs(other - first) < BLOCK)) continue
    if (!(await areFree(needed.map((at) => first + at)))) continue
    if (created(pathOf(first), JSON.stringify(wanted))) return first
    // Another start was faster, and may be one of this very cluster.
    if (reservationIn(pathOf(first))?.name === wanted.name) return first
  }
  throw new CommandError(`no block of ports from ${wanted.from} on is free for this checkout`, {
    code: 'PORT_TAKEN',
    exitCode: exitCodes.taken,
    why: ['give the configuration file a lower port'],
    tries: ['actorlog start --port auto'],
  })
}

async function areFree(ports: readonly number[]): Promise<boolean> {
  // Windows reserves ranges of ports, and refuses them with an error.
  for (const port of ports) if (!(await isFree('localhost', port).catch(() => false))) return false
  return true
}

function created(path: string, content: string): boolean {
  try {
    writeFileSync(path, content, { flag: 'wx', mode: 0o600 })
    return true
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false
    throw error
  }
}

/** Undefined if another start is writing the file, or it is damaged. Its block is left alone then. */
function reservationIn(path: string): Reservation | undefined {
  try {
    const { name, checkout, from } = JSON.parse(readFileSync(path, 'utf8'))
    return typeof checkout === 'string' ? { name, checkout, from } : undefined
  } catch {
    return undefined
  }
}
