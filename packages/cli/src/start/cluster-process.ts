// The process that runs the cluster. It has no terminal: it receives instructions from the process that started it,
// and from commands over the control channel. It shuts down cleanly when its parent process ends.

import type { Cluster } from '@actorlog/broker'
import { newProgressCounts, readProgress, startCluster } from '@actorlog/broker/start'
import type { OwnRegistry } from '@actorlog/cluster-api/schemas'
import type { OpenData } from '@actorlog/cluster-api/stored-data'
import { notesOf, OWN_HISTORY, RUN_HISTORY } from '@actorlog/cluster-history/facts'
import { registryOf } from '@actorlog/fault-injector'
import { performVerb } from '@actorlog/http-api/verbs'
import { ownConnection } from '@actorlog/listeners/clients'
import { shutdownFailuresText } from '@actorlog/user-io/text'
import type { ClusterStatus } from '../control/cluster-status.ts'
import { ChangeLog } from '../logs/change-log.ts'
import { WarningFilter } from '../output/warning-filter.ts'
import type { Announcement } from './announcement.ts'
import { onBrokersChanged } from './brokers-changed.ts'
import { failureOf } from './failure.ts'
import type { FromCluster, ToCluster } from './messages.ts'
import { startingText, stoppingText, withProgress } from './progress.ts'
import type { StartOptions } from './start-options.ts'
import { keepWorkingDirectory } from './working-directory.ts'

/** The source of a stop request: the parent process, a signal, or another command. */
type Asker = 'starter' | 'signal' | 'command'

class ClusterProcess {
  #cluster: Cluster | undefined
  #folder: string | undefined
  #announcement: Announcement | undefined
  #registry: OwnRegistry | undefined
  #writeLastNotes: (() => Promise<unknown>) | undefined
  readonly #warnings = new WarningFilter((line) => tell({ type: 'log', line }))
  readonly #askers = new Set<Asker>()
  readonly #progress = newProgressCounts()

  get isStopping(): boolean {
    return this.#askers.size > 0
  }

  receive(message: ToCluster): void {
    switch (message.type) {
      case 'start':
        void withProgress(
          this.#start(message.options),
          () => startingText(readProgress(this.#progress)),
          (text) => tell({ type: 'progress', text }),
        )
        break
      case 'stop':
        void this.stop(message.now, 'starter')
        break
      case 'verb':
        this.#answer(message.id, async (cluster) => {
          await performVerb(cluster, message.verb, message.brokers)
          return undefined
        })
        break
      case 'status':
        this.#answer(message.id, (cluster) => cluster.status())
        break
      default:
        message satisfies never
    }
  }

  /**
   * Shuts down cleanly, which takes as long as closing the logs; exits immediately with `now`, or at a second
   * SIGTERM. A service manager signals all processes, so one request arrives here both directly and through the
   * parent.
   */
  async stop(now: boolean, asker: Asker): Promise<void> {
    if (now || (asker === 'signal' && this.#askers.has(asker))) {
      await this.#cluster?.history.flush()
      this.#announcement?.withdraw()
      process.exit(0)
    }
    this.#askers.add(asker)
    if (this.#askers.size > 1) return
    this.#warnings.flush()
    tell({ type: 'stopping' })
    const begun = performance.now()
    await this.#writeLastNotes?.()
    await this.#registry?.close()
    const before = readProgress(this.#progress)
    await withProgress(
      this.#cluster?.close() ?? Promise.resolve(),
      () => stoppingText(readProgress(this.#progress), before),
      (text) => this.#announcement?.stopping(text),
    )
    await this.#announcement?.close()
    const failures = this.#cluster?.shutdownFailures ?? []
    // Data in memory ends with the cluster anyway.
    if (failures.length > 0 && this.#folder !== undefined) {
      tell({ type: 'stopFailed', what: shutdownFailuresText(failures) })
      process.exit(1)
    }
    tell({ type: 'stopped', ms: Math.round(performance.now() - begun) })
    process.exit(0)
  }

  async #start(options: StartOptions): Promise<void> {
    try {
      const data = await openDataOf(options)
      const properties = data?.properties ?? options.properties
      const opening = openRegistry(options)
      const { reportFolder } = options
      const history = reportFolder === undefined ? OWN_HISTORY : RUN_HISTORY
      // The cluster's threads load their modules while this thread loads those that only it needs.
      const [cluster, { announce }] = await Promise.all([
        startCluster({ ...options, properties, progress: this.#progress, history }),
        import('./announcement.ts'),
      ])
      this.#cluster = cluster
      this.#folder = options.folder
      try {
        data?.started()
      } catch (error) {
        await cluster.close()
        throw error
      }
      if (reportFolder !== undefined) {
        const { serveNotes } = await import('./run-notes.ts')
        this.#writeLastNotes = await serveNotes(cluster, reportFolder, options)
      }
      await logChanges(options, cluster)
      await authenticateFaults(options, cluster)
      let topicWarnings: readonly string[] = []
      if (options.provision !== undefined || options.askedTopics?.length) {
        const { provide } = await import('./provision.ts')
        topicWarnings = await provide(options, cluster).catch(async (error: unknown) => {
          if (this.isStopping) return []
          await cluster.close()
          throw error
        })
      }
      try {
        this.#registry = await opening()
        if (this.#registry) registryOf.set(cluster, this.#registry)
        this.#registry?.onAnswer(notesOf(cluster).registryAnswered)
        await this.#registry?.connect(cluster.listeners, options)
      } catch (error) {
        if (this.isStopping) return
        await cluster.close()
        throw error
      }
      if (this.isStopping) return
      cluster.onDescribedEvent((event) => tell({ type: 'event', event }))
      onBrokersChanged(cluster, () =>
        tell({
          type: 'brokersChanged',
          brokers: cluster.brokers.map(({ id, host, port }) => ({ id, host, port })),
        }),
      )
      cluster.onLog(this.#warnings.pass)
      this.#announcement = await announce(
        options,
        cluster,
        (now) => void this.stop(now, 'command'),
        this.#registry,
      )
      topicWarnings = [...(data?.notes ?? []), ...topicWarnings]
      tell({ type: 'ready', ready: { ...this.#announcement.ready, topicWarnings } })
    } catch (error) {
      tell({ type: 'failed', failure: failureOf(error, options.folder) })
      process.exit(1)
    }
  }

  #answer(id: number, ask: (cluster: Cluster) => Promise<ClusterStatus | undefined>): void {
    const cluster = this.#cluster
    if (cluster === undefined) {
      tell({ type: 'answer', id, error: 'the cluster has not started yet' })
      return
    }
    ask(cluster).then(
      (status) => tell({ type: 'answer', id, ...(status === undefined ? {} : { status }) }),
      (error: unknown) => {
        tell({ type: 'answer', id, error: error instanceof Error ? error.message : String(error) })
      },
    )
  }
}

/** A cluster in memory loads none of that code. */
async function openDataOf(options: StartOptions): Promise<OpenData | undefined> {
  if (options.folder === undefined) return undefined
  const { openData } = await import('@actorlog/cluster-api/stored-data')
  return await openData(options, options, 'command')
}

async function logChanges({ name }: StartOptions, cluster: Cluster): Promise<void> {
  const changes = new ChangeLog(process.env, name, (message) => {
    const source = { level: 'warn', component: 'actorlog', event: 'log_write_failed' } as const
    tell({ type: 'log', line: { ...source, timestamp: Date.now(), message } })
  })
  for (const event of (await cluster.history.events('run')).events) changes.add(event)
  cluster.history.onEvent(changes.add)
  process.on('exit', changes.flush)
}

/** Opens the schema registry's port while the brokers start; the result, or the failure, is fetched after them. */
function openRegistry(options: StartOptions): () => Promise<OwnRegistry | undefined> {
  const { schemaRegistryPorts: ports, host, listeners } = options
  if (ports === undefined) return async () => undefined
  const opening = import('@actorlog/cluster-api/schemas').then(({ OwnRegistry }) =>
    OwnRegistry.open({ host, ports, listeners }, (text) => process.stderr.write(`${text}\n`)),
  )
  void Promise.allSettled([opening])
  return () => opening
}

/** Faults that send admin requests need credentials, where listeners are configured. */
async function authenticateFaults({ ownClient }: StartOptions, cluster: Cluster): Promise<void> {
  if (ownClient === undefined) return
  const [{ faultsOf }, { Client }] = await Promise.all([
    import('@actorlog/fault-injector'),
    import('@actorlog/client'),
  ])
  faultsOf(cluster, {
    connect: (clientId) => {
      const [servers, options] = ownConnection(ownClient, cluster.listeners)
      return Client.connect(servers, { ...options, clientId })
    },
  })
}

function tell(message: FromCluster): void {
  // Without a callback, EPIPE from a parent that was just killed would end this process before its logs are closed.
  if (process.connected) process.send?.(message, () => {})
}

keepWorkingDirectory()
const running = new ClusterProcess()
process.on('message', (message: ToCluster) => running.receive(message))
// If the parent disconnects during the shutdown, exit immediately.
process.on('disconnect', () => void running.stop(running.isStopping, 'starter'))
// Ctrl-C and a closing terminal signal every process in the foreground; the parent decides what to do.
process.on('SIGINT', () => {})
process.on('SIGHUP', () => {})
process.on('SIGTERM', () => void running.stop(false, 'signal'))
