// The program of a thread that only tries an import (`trial.ts`).

import nodeModule from 'node:module'
import workerThreads from 'node:worker_threads'
import { emitRedactedWarning } from '@actorlog/io-node/credentials'
import { messageOf } from '@actorlog/io-node/errors'
// biome-ignore lint/style/noRestrictedImports: the thread of a trial opens its doors here.
import { nodeActorDoors } from '../../threads/node-actor-doors.ts'
import { markActorThread } from '../api/actor-thread.ts'
import { ThreadServices } from '../services/thread-services.ts'
import { packThrown, type Thrown } from '../values/thrown.ts'
import { DefinitionLoader } from './load-definition.ts'
import { SETTLE_MS } from './source.ts'
import type { TrialSeed } from './trial.ts'

const CLOSE_MS_MAX = 2000

const { port, sources, tsx, serviceSettings, interceptorSources, nodeOptions }: TrialSeed =
  workerThreads.workerData
// The module is to find what it finds on a worker thread.
Reflect.set(workerThreads, 'workerData', undefined)
nodeModule.syncBuiltinESMExports?.()
if (nodeOptions !== undefined) process.env['NODE_OPTIONS'] = nodeOptions
markActorThread()
// An import that waits for nothing would otherwise end the thread, and its error would not say that it hangs.
port.on('message', () => {})

const doors = nodeActorDoors()
const services = new ThreadServices(doors, serviceSettings, (name, error, handler) =>
  emitRedactedWarning(
    `The service '${name}' failed in '${handler}': ${messageOf(error)}`,
    'ActorWarning',
  ),
)
const loader = new DefinitionLoader(tsx, services, interceptorSources)
Promise.all(sources.map((source) => loader.load(source))).then(
  () => doors.timer(SETTLE_MS, () => answer(null)),
  (error: unknown) => answer(packThrown(error)),
)

/** The answer ends this thread, so its services are closed first. A `close` that hangs says nothing of the import. */
function answer(thrown: Thrown | null): void {
  const send = (): void => port.postMessage(thrown)
  doors.timer(CLOSE_MS_MAX, send)
  void services.close().then(send)
}
