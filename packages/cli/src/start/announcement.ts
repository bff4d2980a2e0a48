// Makes a running cluster known: opens its control channel and writes the file that says where it is. Returns the
// information to show to the user.

import type { Cluster } from '@actorlog/broker'
import type { OwnRegistry } from '@actorlog/cluster-api/schemas'
import type { ControlContext } from '@actorlog/http-api'
import { consoleUrlOf, serveControl } from '@actorlog/http-api'
import { ConsoleContext } from '@actorlog/http-api/console'
import { type RunFile, readRunFile, removeRunFile, writeRunFile } from '../control/run-file.ts'
import { checkoutFolder } from '../project/project-folder.ts'
import { shownListeners } from './access-lines.ts'
import { onBrokersChanged } from './brokers-changed.ts'
import { openBrowserStore } from './browser-store.ts'
import type { Ready } from './messages.ts'
import { runFileOf } from './run-file-of.ts'
import { serveOnFirstFree } from './serve-http.ts'
import type { StartOptions } from './start-options.ts'

/** How often the run file is written again if somebody has removed it. */
const LOOK_MS = 1_000

/** The announcement of a running cluster. */
export interface Announcement {
  readonly ready: Ready
  /** Notes in the file how far the shutdown has come, for `actorlog stop`. */
  stopping(text: string): void
  /** Removes the file; for a process that exits without closing anything. */
  withdraw(): void
  /** Answers pending requests, then closes the channel. */
  close(): Promise<void>
}

/** Announces `cluster`; `stop` is called when a client requests the shutdown. */
export async function announce(
  options: StartOptions,
  cluster: Cluster,
  stop: (now: boolean) => void,
  registry?: OwnRegistry,
): Promise<Announcement> {
  const schemaRegistry = registry?.connection
  const reset: ControlContext['reset'] = async (call) =>
    (await import('./reset.ts')).resetStarted(options, cluster, registry, call)
  const { name, folder } = options
  const { clusterId } = cluster
  const status = folder === undefined ? undefined : await cluster.status()
  const stored = status?.warnings ?? []
  const hasId = 'node.id' in options.properties || 'broker.id' in options.properties
  const notes = hasId
    ? (await import('@actorlog/cluster-api/start')).nodeIdWarnings(
        options.properties,
        cluster.brokers,
      )
    : []
  const given = options.warnings ?? []
  const { ports = [0], hasConsole = false, host } = options.http ?? {}
  const listeners = options.listeners && shownListeners(options, cluster.listeners)
  const store = openBrowserStore(options, listeners?.map((it) => it.name) ?? [])
  // On other machines, whoever has had the token once must not get in for good.
  const browsers = host === undefined ? store : undefined
  const console = hasConsole
    ? new ConsoleContext(cluster, {
        name,
        checkout: checkoutFolder(options.configFile),
        ownClient: options.ownClient,
        browsers,
      })
    : undefined
  const control = await serveOnFirstFree(
    (port) =>
      serveControl({ cluster, stop, reset, console, ownClient: options.ownClient }, port, host),
    ports,
    host,
  )
  let file = runFileOf(options, cluster, control, registry)
  const { brokers, bootstrapServers, startedAt } = file
  writeRunFile(process.env, file)
  const unlisten = onBrokersChanged(cluster, () => {
    file = { ...runFileOf(options, cluster, control, registry), startedAt }
    writeRunFile(process.env, file)
  })
  const timer = setInterval(() => restore(file), LOOK_MS).unref()
  const withdraw = (): void => {
    unlisten()
    clearInterval(timer)
    removeRunFile(process.env, name, process.pid)
  }
  return {
    ready: {
      name,
      clusterId,
      brokers,
      ...(brokers.length === options.brokers ? {} : { brokersAsked: options.brokers }),
      bootstrapServers,
      ...(listeners && { listeners }),
      ...(options.hints && { hints: options.hints }),
      configFile: options.configFile,
      timing: options.timing,
      kafkaVersion: options.kafkaVersion,
      variables: options.variables,
      url: control.url,
      httpHost: host,
      schemaRegistryUrl: schemaRegistry?.url,
      ...(hasConsole ? { consoleUrl: consoleUrlOf(control) } : {}),
      folder,
      ms: Math.round(performance.now()),
      warnings: [...given, ...stored, ...notes],
      disabledFeatures: status?.disabledFeatures ?? [],
    },
    stopping(text) {
      try {
        const current = readRunFile(process.env, name)
        if (current?.pid === process.pid) writeRunFile(process.env, { ...current, stopping: text })
      } catch {
        // A full disk must not end the shutdown. `stop` then sees no progress, and says so when its time is over.
      }
    },
    withdraw,
    async close() {
      await control.close()
      withdraw()
    },
  }
}

function restore(file: RunFile): void {
  try {
    if (readRunFile(process.env, file.name) === undefined) writeRunFile(process.env, file)
  } catch {
    // The folder cannot be written now. `stop` needs only the claim, and the next look tries again.
  }
}
