// `actorlog status`: what is running, where, and whether it is healthy.

import type { BrokerState } from '@actorlog/broker'
import { shortPath } from '@actorlog/user-io/state-folder'
import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError } from '../command-error.ts'
import type { BrokerStatus, ClusterStatus } from '../control/cluster-status.ts'
import { countsText } from '../control/cluster-status.ts'
import { askStatus } from '../control/control-client.ts'
import { type FoundCluster, findControl } from '../control/find-control.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, withGlobals } from '../globals.ts'
import { type Io, type Styles, stylesFor } from '../io.ts'
import { type FoundLife, notRunning, stateText } from '../life/find-life.ts'
import { isOfOtherVersion, otherVersionError } from '../life/other-version.ts'
import { filesNotes, lifeFields, lifeNotes } from '../life/status-notes.ts'
import { table } from '../output/table.ts'
import { warnLoudly } from '../output/warning.ts'

export function statusCommand(io: Io, exit: (code: number) => void): Command {
  return withGlobals(command('status', 'show where the cluster is running, and its health'), {
    talks: false,
  })
    .option('-a, --all', "list this user's clusters, also the stopped ones and those of exec")
    .action(async (options: Record<string, unknown>) => {
      const globals = globalsOf(options)
      if (options['all'] === true) return await showAll(io, globals)
      const { found: file, life } = await findControl(io, globals)
      if (file === undefined) throw notRunning(io.env, life)
      if (life !== undefined && life.claim === undefined && isOfOtherVersion(life))
        throw otherVersionError(life)
      const status = await askStatus(file, globals.timeoutMs, io.interrupted).catch((error) => {
        throw life === undefined ? error : explained(error, life)
      })
      const warnings = [...(file.warnings ?? []), ...status.warnings]
      warnLoudly(io, globals, warnings)
      const notes = life === undefined ? [] : lifeNotes(life)
      if (globals.json) {
        const fields = life && { ...lifeFields(life), notes }
        io.stdout.write(jsonLine({ ...asJson(file, { ...status, warnings }), ...fields }))
      } else io.stdout.write(asText(file, status, notes, stylesFor(io.stdout, io.env)))
      if (!isHealthy(status)) exit(exitCodes.foundWanting)
    })
}

async function showAll(io: Io, { json }: Globals): Promise<void> {
  const { clustersTable, listClusters } = await import('../life/list-clusters.ts')
  const clusters = await listClusters(io.env)
  io.stdout.write(json ? jsonLine(clusters) : clustersTable(clusters))
}

/** Adds what is known without the cluster to the error of a request that it has not answered. */
function explained(error: unknown, life: FoundLife): unknown {
  if (!(error instanceof CommandError) || error.code === 'INTERRUPTED') return error
  const { message, code, exitCode, why } = error
  const isRefused = code === 'REFUSED'
  return new CommandError(message, {
    code,
    exitCode,
    why: [...why, stateText(life), ...filesNotes(life)],
    tries: [`actorlog stop ${isRefused ? '' : '--now '}--name ${life.name}`],
    cause: error,
  })
}

/** Every partition has a leader, and there is an active controller. Missing replicas are only a warning. */
export function isHealthy(status: ClusterStatus): boolean {
  return status.offline === 0 && status.controllerId >= 0
}

/** The health in one word. `degraded`: a broker is down, and no partition has lost a replica by that yet. */
export function healthOf(
  status: ClusterStatus,
): 'healthy' | 'degraded' | 'under-replicated' | 'unhealthy' {
  if (!isHealthy(status)) return 'unhealthy'
  if (status.underReplicated !== 0) return 'under-replicated'
  return status.brokers.some(isDown) ? 'degraded' : 'healthy'
}

export function isDown({ state }: BrokerStatus): boolean {
  return state !== 'running' && state !== 'starting'
}

function asJson(file: FoundCluster, status: ClusterStatus): object {
  const { name, pid, version, startedAt, bootstrapServers, folder } = file
  const health = healthOf(status)
  const url = `http://127.0.0.1:${file.control.port}`
  const addresses = { bootstrapServers, url, schemaRegistryUrl: file.schemaRegistry?.url }
  return { name, pid, version, startedAt, ...addresses, folder, health, ...status }
}

function asText(
  file: FoundCluster,
  status: ClusterStatus,
  notes: readonly string[],
  styles: Styles,
): string {
  const paint: Record<ReturnType<typeof healthOf>, Styles['green']> = {
    healthy: styles.green,
    degraded: styles.yellow,
    'under-replicated': styles.yellow,
    unhealthy: styles.red,
  }
  const health = healthOf(status)
  const place = file.folder === undefined ? 'in memory' : `in ${printable(shortPath(file.folder))}`
  const started = file.pid === undefined ? '' : `  pid ${file.pid}  ${place}`
  const version =
    status.kafkaVersion === undefined ? '' : `  Kafka ${printable(status.kafkaVersion)}`
  const rows = status.brokers.map((broker) => [
    broker.id === status.controllerId ? `${broker.id}*` : broker.id,
    `${broker.host}:${broker.port}`,
    stateWord(broker.state),
    broker.leads ?? '-',
    broker.replicas ?? '-',
  ])
  return [
    `${styles.bold(file.name)}  ${paint[health](health)}${started}${version}\n`,
    `${countsText(status)}${status.controllerId < 0 ? ', no controller' : ''}\n\n`,
    table(['BROKER', 'ADDRESS', 'STATE', 'LEADS', 'REPLICAS'], rows),
    ...status.failures.map(({ timestamp, message }) => {
      const seconds = Math.max(0, Math.round((Date.now() - timestamp) / 1000))
      return `${styles.red(`${seconds} s ago:`)} ${printable(message)}\n`
    }),
    ...notes.map((note) => `${styles.yellow('note:')} ${printable(note)}\n`),
  ].join('')
}

function stateWord(state: BrokerState): string {
  return state
}
