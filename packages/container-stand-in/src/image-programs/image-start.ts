// What `start` does only in actorlog's image: the cluster's id, the ports to publish, and Kafka's ready lines.

import { existsSync } from 'node:fs'
import { createServer } from 'node:net'
import type { Globals } from '@actorlog/cli/command-parts'
import { warner } from '@actorlog/cli/command-parts'
import type { OptionsOf } from '@actorlog/cli/container-stand-in'
import type { Io } from '@actorlog/cli/io'
import type { Ready, SettingFlags, StartOptions } from '@actorlog/cli/start'
import { portsFrom } from '@actorlog/listeners/addresses'
import { RECORDS_VARIABLE } from '@actorlog/test-traces/trace'
import { homesIn } from '@actorlog/user-io/state-folder'
import {
  brokerReadyLines,
  brokerVariables,
  controllerPorts,
  IMAGE_HOME,
  REPORT_VARIABLE,
} from '../image/index.ts'
import { kafkaVolumes, settingsIn } from './kafka-volumes.ts'
import { addToReport, warnInImage, withKeepAdvice } from './report-files.ts'
import { storedFormat } from './storage.ts'

/** Kafka takes any text. This much needs no escape in `meta.properties`. */
const CLUSTER_ID = /^[\w+/=.-]{1,255}$/
/** Bitnami's image runs the scripts in this folder before its first start. */
const INIT_SCRIPTS = '/docker-entrypoint-initdb.d'

export function definedVariables({ env }: Io): Record<string, string> {
  return Object.fromEntries(Object.entries(env).map(([name, value]) => [name, value ?? '']))
}

export async function imageOptions(
  io: Io,
  globals: Globals,
  { properties }: SettingFlags,
  optionsOf: OptionsOf,
): Promise<StartOptions> {
  const isStandIn = REPORT_VARIABLE in io.env
  const { env, routine, clusterId } = brokerVariables(definedVariables(io), {}, isStandIn)
  // The line about the ports comes first.
  const warnings: string[] = []
  try {
    const container = { routine, hostPath: (path: string): string => path }
    const options = await optionsOf(
      { ...io, env },
      { container, isStandIn },
      (it) => void warnings.push(it),
    )
    if (!globals.json && !globals.quiet) io.stderr.write(portsLine(options))
    if (options.folder?.startsWith(`${IMAGE_HOME}/`))
      for (const { folder } of kafkaVolumes(env, settingsIn(properties)))
        warnInImage(io, `the volume of ${folder} is not used: the data is in ${IMAGE_HOME}`)
    for (const message of options.warnings ?? []) addToReport(io, 'warnings', message)
    if (existsSync(INIT_SCRIPTS))
      warnInImage(io, withKeepAdvice(io, `the scripts in ${INIT_SCRIPTS} are not run`))
    const formatted = withFormat(io, options, clusterId)
    const reportsRecords = env[RECORDS_VARIABLE] !== undefined
    return { ...formatted, reportFolder: env[REPORT_VARIABLE], reportsRecords }
  } finally {
    const warn = warner(io, globals)
    for (const message of warnings) {
      addToReport(io, 'warnings', message)
      warn(message)
    }
  }
}

/** Call it once the brokers answer. */
export function showImageReady(
  io: Io,
  globals: Globals,
  options: StartOptions,
  ready: Ready,
): void {
  if ((options.clusterId ?? ready.clusterId) !== ready.clusterId)
    warnInImage(io, `the data directory keeps its cluster id ${ready.clusterId}`)
  if (REPORT_VARIABLE in io.env) openControllerPorts(io)
  if (globals.json) return
  const lines = brokerReadyLines(ready.brokers[0]?.id ?? 1, portsOf(options), false, Date.now())
  io.stdout.write(lines.map((line) => `[${new Date().toISOString()}] INFO ${line}\n`).join(''))
}

/** Only for checks of those ports. Outside `exec --docker`, they stay free for the brokers of `broker add`. */
function openControllerPorts(io: Io): void {
  const warn = (error: unknown): void => warnInImage(io, `a controller's port is closed: ${error}`)
  try {
    for (const port of controllerPorts(definedVariables(io)))
      createServer((socket) => socket.destroy())
        // After a restart of the cluster's process, the port is open already.
        .on('error', (error: NodeJS.ErrnoException) => error.code === 'EADDRINUSE' || warn(error))
        .listen(port, '0.0.0.0')
        .unref()
  } catch (error) {
    warn(error)
  }
}

function withFormat(io: Io, options: StartOptions, ofVariable: string | undefined): StartOptions {
  const isNew = options.folder === undefined || homesIn(options.folder).brokers === 0
  const format = isNew ? storedFormat(io) : { users: [] }
  let clusterId = ofVariable ?? format.clusterId
  if (clusterId !== undefined && !CLUSTER_ID.test(clusterId)) {
    warnInImage(io, 'the cluster id is not applied: use only letters, digits, - and _')
    clusterId = undefined
  }
  if (format.users.length === 0) return { ...options, clusterId }
  const { provision = { topics: [], users: [], acls: [] } } = options
  const added = format.users.map((user) => ({ ...user, mechanisms: [user.mechanism] }))
  return {
    ...options,
    clusterId,
    provision: { ...provision, users: [...provision.users, ...added] },
  }
}

function portsOf({ listeners, ports, portStep = 1, brokers }: StartOptions): number[] {
  const all = listeners?.flatMap(({ port }) => portsFrom(port, portStep, brokers)) ?? ports
  return all.filter((port) => port > 0)
}

function portsLine(options: StartOptions): string {
  const ports = portsOf(options)
  if (options.brokers === 1 || ports.length === 0) return ''
  return `${options.brokers} brokers start, and clients need them all: publish the ports ${ports.join(', ')}, or use the command: start --host 0.0.0.0 --brokers 1\n`
}
