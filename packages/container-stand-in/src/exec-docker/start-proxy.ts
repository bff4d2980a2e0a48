// `exec --docker`: serves the user's engine on a private socket, with our image in the place of Kafka's.
import { deserialize } from 'node:v8'
import type { RunningEngine } from '@actorlog/cli/container-stand-in'
import { ContainerOutcomes } from '@actorlog/cli/exec'
import type { Io } from '@actorlog/cli/io'
import type { RunNotes } from '@actorlog/cli/start'
import type { FactsSource } from '@actorlog/cluster-history/facts'
import type { Warn } from '@actorlog/user-io'
import { checkedImages, openSocketFolder } from '../exec-testcontainers/engine-socket.ts'
import {
  ClientConfig,
  type ContainerNotes,
  DockerProxy,
  type EngineClient,
  storeProxyAddress,
} from '../index.ts'

interface ProxyOptions {
  readonly engine: EngineClient
  readonly ownImage: string
  readonly buildOwnImage: () => Promise<void>
  /** The values of `--testcontainers-image` and `--docker-keep`. */
  readonly images: readonly string[]
  readonly kept: readonly string[]
  readonly variables: Readonly<Record<string, string>>
  readonly warn: Warn
}

export async function startProxy(
  io: Io,
  { images, ...options }: ProxyOptions,
): Promise<RunningEngine> {
  const outcomes = new ContainerOutcomes()
  const proxy = new DockerProxy({
    ...options,
    declared: checkedImages(images),
    config: new ClientConfig(io.env, options.warn),
    onNotes: (notes) => addNotes(outcomes, notes),
  })
  if (io.relaysStderr) proxy.report.warnOfFailures()
  const ofEngine = await engineFacts(options.engine)
  const socket = await openSocketFolder(io, undefined, options.warn)
  const close = await proxy.serve(socket.path)
  const restoreAddresses = storeProxyAddress(
    io.env,
    socket.address,
    options.engine.address,
    options.warn,
  )
  let isFinished = false
  const unset = Object.entries(ofEngine).filter(([name]) => !io.env[name])
  return {
    // TC_HOST says where the published ports are, which stays true.
    env: { ...socket.env, TC_HOST: io.env['TC_HOST'], ...Object.fromEntries(unset) },
    facts: factsOf(proxy, outcomes),
    async finish() {
      close()
      await proxy.containers.finish()
      restoreAddresses()
      isFinished = true
      for (const word of proxy.kept.unmatched)
        options.warn(`--docker-keep ${word} named no new Kafka container`)
      return { ...outcomes.resultWith(proxy.report), hasKept: proxy.kept.hasAny }
    },
    async [Symbol.asyncDispose]() {
      close()
      // A failure may have left out `finish`, whose warnings come before the last line.
      if (!isFinished) restoreAddresses()
      socket.remove()
    },
  }
}

/** What Testcontainers would have derived from the engine's own address. Its Ryuk must outlive the proxy. */
async function engineFacts(engine: EngineClient): Promise<Record<string, string>> {
  const { target } = engine.address
  const info = await engine.json<{ OperatingSystem?: string }>('GET', '/info')
  const isOnThisSystem =
    'path' in target && process.platform === 'linux' && info?.OperatingSystem !== 'Docker Desktop'
  return {
    TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE: isOnThisSystem ? target.path : '/var/run/docker.sock',
    ...('host' in target && { TESTCONTAINERS_HOST_OVERRIDE: target.host }),
  }
}

/** A mark in each container would cost every test a `docker exec`. So the run's facts are cut by their times. */
function factsOf({ containers }: DockerProxy, removed: ContainerOutcomes): FactsSource {
  let markMs = Date.now()
  return {
    async mark() {
      markMs = Date.now()
    },
    async read() {
      const all = removed.copy()
      for (const notes of await containers.presentNotes()) addNotes(all, notes)
      const facts = all.total.facts.filter(({ timestamp }) => timestamp >= markMs)
      const events = all.history.events.filter(({ lastTimestamp }) => lastTimestamp >= markMs)
      const dropped = events.length < all.history.events.length ? 0 : all.history.dropped
      return { outcome: { ...all.total, facts }, history: { startedAt: markMs, events, dropped } }
    },
  }
}

function addNotes(
  outcomes: ContainerOutcomes,
  { container, runs, isCurrent }: ContainerNotes,
): void {
  const all = runs.map(notesIn)
  for (const { summary } of all) if (summary) outcomes.add(container, summary)
  const last = all.at(-1)
  if (!last || !(isCurrent || last.isFinal) || all.some((it) => !it.summary)) outcomes.addGap()
}

function notesIn(file: Uint8Array): RunNotes {
  try {
    return deserialize(file)
  } catch {
    // A damaged file becomes a gap in the counts.
    return { isFinal: false }
  }
}
