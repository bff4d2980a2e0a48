// Looks up the owner of a port: among this user's clusters, and in /proc as far as permissions allow. Best effort.

import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import type { RunFile } from '../control/run-file.ts'
import type { Io } from '../io.ts'
import type { FoundLife } from '../life/find-life.ts'

const listenState = '0A'
/** The most processes to examine before giving up. */
const processesMax = 5000

/** The cluster that has a port, for a broker, its console or its schema registry. */
export async function clusterAt(env: Io['env'], port: number): Promise<FoundLife | undefined> {
  const { allLives } = await import('../life/find-life.ts')
  return (await allLives(env, 'quick')).find(
    ({ run }) => run !== undefined && portsOf(run).includes(port),
  )
}

/** The clusters of `start` and `exec` that the addresses lead to. Each is a URL or a `host:port`. */
export async function clustersAt(
  env: Io['env'],
  addresses: readonly string[],
): Promise<FoundLife[]> {
  const { allLives } = await import('../life/find-life.ts')
  const { isLoopback } = await import('@actorlog/listeners/addresses')
  const leadsTo = (address: string, run: RunFile): boolean => {
    const [, host = '', port] = /^(?:\w+:\/\/)?\[?(.*?)\]?:(\d+)\/?$/.exec(address) ?? []
    if (!portsOf(run).includes(Number(port))) return false
    const { bootstrapServers, listeners = [], schemaRegistry } = run
    const told = [
      bootstrapServers,
      ...listeners.map((it) => it.bootstrapServers),
      schemaRegistry?.url,
    ]
    return isLoopback(host) || told.join(',').split(',').includes(address)
  }
  return (await allLives(env, 'quick')).filter(
    ({ run }) => run !== undefined && addresses.some((it) => leadsTo(it.trim(), run)),
  )
}

function portsOf({ brokers = [], listeners = [], control, schemaRegistry }: RunFile): number[] {
  const others = [...listeners.flatMap((it) => it.bootstrapServers.split(',')), schemaRegistry?.url]
  return [
    ...[...brokers, control].map(({ port }) => port),
    ...others.map((address = '') => Number(/:(\d+)\/?$/.exec(address)?.[1])),
  ]
}

/** The process that listens on a port, as `name (pid N)`; undefined if it cannot be determined. */
export function portOwner(port: number): string | undefined {
  try {
    const sockets = listeningSockets(port)
    if (sockets.size === 0) return undefined
    for (const pid of readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .slice(0, processesMax)) {
      if (holds(pid, sockets)) return `${nameOf(pid)} (pid ${pid})`
    }
  } catch {
    // There is no /proc on this system.
  }
  return undefined
}

function listeningSockets(port: number): Set<string> {
  const wanted = port.toString(16).toUpperCase().padStart(4, '0')
  const sockets = new Set<string>()
  for (const path of ['/proc/net/tcp', '/proc/net/tcp6']) {
    for (const line of readFileSync(path, 'utf8').split('\n').slice(1)) {
      const fields = line.trim().split(/\s+/)
      if (fields[1]?.endsWith(`:${wanted}`) && fields[3] === listenState) {
        sockets.add(`socket:[${fields[9]}]`)
      }
    }
  }
  return sockets
}

function holds(pid: string, sockets: ReadonlySet<string>): boolean {
  try {
    return readdirSync(`/proc/${pid}/fd`).some((fd) => {
      try {
        return sockets.has(readlinkSync(`/proc/${pid}/fd/${fd}`))
      } catch {
        return false
      }
    })
  } catch {
    return false
  }
}

function nameOf(pid: string): string {
  return readFileSync(`/proc/${pid}/comm`, 'utf8').trim()
}
