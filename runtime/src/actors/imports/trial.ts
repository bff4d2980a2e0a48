// Tries an import on a thread of its own. Node remembers a failed import for as long as its thread lives, and to
// restart a worker for each attempt would cost its other actors their states each time.

import { MessageChannel, type MessagePort, type ResourceLimits, Worker } from 'node:worker_threads'
import type { Millis } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/io-node/errors'
import { threadLimits } from '@actorlog/io-node/thread-options'
import type { ActorDoors, DoorTimer } from '../../actor-doors.ts'
import { ActorError } from '../../errors.ts'
import { inheritingOptions } from '../../threads/inheriting-options.ts'
import { ownFile } from '../../threads/own-files.ts'
import type { InterceptorSource } from '../interceptors/sources.ts'
import type { ServiceSettings } from '../services/thread-services.ts'
import { type Thrown, unpackThrown } from '../values/thrown.ts'
import type { Source } from './source.ts'

/** How long the thread of a failed trial gets to end. */
const END_MS_MAX = 1_000

/** What the worker threads are started with. */
export interface TrialOptions {
  readonly execArgv: readonly string[]
  readonly resourceLimits: ResourceLimits | undefined
  readonly tsx: string | undefined
  readonly serviceSettings: ServiceSettings
  readonly interceptorSources: readonly InterceptorSource[]
}

/** The `workerData` of the thread. It answers with null, or with what was thrown. */
export interface TrialSeed {
  readonly port: MessagePort
  readonly sources: readonly Source[]
  readonly tsx: string | undefined
  readonly serviceSettings: ServiceSettings
  readonly interceptorSources: readonly InterceptorSource[]
  readonly nodeOptions: string | undefined
}

/** How a trial has ended. */
export type Trial =
  | { readonly outcome: 'loaded' }
  | { readonly outcome: 'failed' | 'overdue'; readonly error: unknown }

/** The sources are of one module. The thread ends when `signal` aborts. Never rejects. */
export async function tryImport(
  doors: ActorDoors,
  { execArgv, resourceLimits, tsx, serviceSettings, interceptorSources }: TrialOptions,
  sources: readonly Source[],
  limitMs: Millis,
  signal: AbortSignal,
): Promise<Trial> {
  const module = sources[0]?.module ?? ''
  const { port1: answers, port2: port } = new MessageChannel()
  let worker: Worker | undefined
  let timer: DoorTimer | undefined
  let abort = (): void => {}
  const trial = await new Promise<Trial>((resolve) => {
    const ended = (cause: unknown): void =>
      resolve({ outcome: 'failed', error: fatalImportError(module, cause) })
    abort = () => ended(signal.reason)
    signal.addEventListener('abort', abort)
    const overdue = (): void =>
      resolve({ outcome: 'overdue', error: overdueError(module, limitMs) })
    timer = doors.timer(limitMs, overdue)
    answers.on('message', (thrown: Thrown | null) =>
      resolve(
        thrown === null
          ? { outcome: 'loaded' }
          : { outcome: 'failed', error: unpackThrown(thrown) },
      ),
    )
    const program = ownFile(() => new URL('./trial-thread.ts', import.meta.url))
    worker = new Worker(program, {
      workerData: {
        port,
        sources,
        tsx,
        serviceSettings,
        interceptorSources,
        nodeOptions: process.env['NODE_OPTIONS'],
      } satisfies TrialSeed,
      transferList: [port],
      ...inheritingOptions(execArgv),
      ...(resourceLimits && { resourceLimits: threadLimits(resourceLimits) }),
    })
    worker.on('error', ended).on('exit', (code) => ended(`the thread exited with code ${code}`))
  }).catch((error: unknown): Trial => ({ outcome: 'failed', error }))
  timer?.cancel()
  signal.removeEventListener('abort', abort)
  answers.close()
  // What the module has opened, such as a port, must be free for the worker. A hung thread may not end at all.
  const terminated = worker?.terminate()
  await new Promise<unknown>((resolve) => {
    if (trial.outcome !== 'loaded') timer = doors.timer(END_MS_MAX, () => resolve(undefined))
    void Promise.resolve(terminated).then(resolve, resolve)
  })
  timer?.cancel()
  return trial
}

export function overdueError(module: string, limitMs: Millis): ActorError {
  const text = `A worker thread cannot load ${module}: its import has not ended within ${limitMs} ms.`
  return new ActorError('ACTOR_NOT_LOADABLE', text)
}

export function fatalImportError(module: string, cause: unknown): ActorError {
  const text = `A worker thread has died as it loaded ${module}: ${messageOf(cause)}`
  return new ActorError('ACTOR_NOT_LOADABLE', text, { cause })
}
