// `status --all`: this user's clusters in every state. It asks none of them, so a cluster that hangs is listed too.

import { existsSync, lstatSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { dataFolder, shortPath } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { ownerOfData } from '../project/data-owner.ts'
import { listed } from './claim.ts'
import { allLives, type FoundLife } from './find-life.ts'
import { lastUses } from './last-use.ts'
import { hasProcesses, type State } from './life-cycle.ts'

const BLOCK_BYTES = 512
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB']

/** A row of the list, as its JSON has it. */
export interface ListedCluster {
  readonly name: string
  /** `stopped`: absent, with data. */
  readonly state: Exclude<State, 'absent'> | 'stopped'
  readonly command: 'start' | 'exec'
  readonly project: string | null
  readonly ports: readonly number[]
  readonly bootstrapServers: string | null
  readonly pid: number | null
  readonly folder: string | null
  readonly sizeBytes: number | null
}

export async function listClusters(env: Io['env']): Promise<ListedCluster[]> {
  const uses = lastUses(env)
  const named = listed(dirname(dataFolder(env, 'default'))).filter(
    (name) => !name.startsWith('.') && listed(dataFolder(env, name)).length > 0,
  )
  const lives = new Map((await allLives(env)).map((life) => [life.name, life]))
  const names = [...new Set([...lives.keys(), ...named, ...uses.keys()])].sort()
  return names.flatMap((name): ListedCluster[] => {
    const life: FoundLife = lives.get(name) ?? { name, state: 'absent', pids: [] }
    const { state, claim, run, pids } = life
    if (claim?.command === 'exec' && !hasProcesses(state)) return []
    const use = uses.get(name)
    const stored = [use?.folder, named.includes(name) ? dataFolder(env, name) : undefined]
    const folder = hasProcesses(state)
      ? (run?.folder ?? claim?.folder)
      : stored.find((it) => it !== undefined && existsSync(it))
    if (state === 'absent' && folder === undefined) return []
    const owner = folder === undefined ? undefined : ownerOfData(folder)
    const project = hasProcesses(state) ? (claim?.project ?? owner) : (owner ?? claim?.project)
    return [
      {
        name,
        state: state === 'absent' ? 'stopped' : state,
        command: claim?.command ?? 'start',
        project: project ?? use?.project ?? null,
        ports: run?.brokers?.map(({ port }) => port) ?? [],
        bootstrapServers: run?.bootstrapServers ?? null,
        pid: pids[0] ?? null,
        folder: folder ?? null,
        sizeBytes: folder === undefined ? null : bytesIn(folder),
      },
    ]
  })
}

export function clustersTable(clusters: readonly ListedCluster[]): string {
  const rows = clusters.map(({ name, state, command, project, ports, pid, sizeBytes }) => [
    name,
    command === 'exec' ? `${state} (exec)` : state,
    project === null ? '-' : shortPath(project),
    ports.join(',') || '-',
    pid ?? '-',
    sizeBytes === null ? (ports.length > 0 ? 'in memory' : '-') : sizeText(sizeBytes),
  ])
  return table(['NAME', 'STATE', 'PROJECT', 'PORTS', 'PID', 'SIZE'], rows)
}

/** An index file is larger than the space that it takes. Files come and go while a cluster runs. */
function bytesIn(path: string): number {
  const stats = lstatSync(path, { throwIfNoEntry: false })
  if (stats === undefined) return 0
  if (stats.isFile()) return Math.min(stats.size, Math.max(1, stats.blocks) * BLOCK_BYTES)
  return stats.isDirectory()
    ? listed(path).reduce((sum, it) => sum + bytesIn(join(path, it)), 0)
    : 0
}

function sizeText(bytes: number): string {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10))
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${UNITS[power]}`
}
