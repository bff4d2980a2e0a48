// The entry point of a worker. It loads everything up front, so that a spare worker can take over quickly, and becomes
// the thread of a node when the supervisor assigns one.
import nodeModule from 'node:module'
import workerThreads from 'node:worker_threads'
import { assert } from '@actorlog/assert'
import { expose } from 'comlink'
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs'
import type { WorkerControl, WorkerInit, WorkerSeed } from './control-plane.ts'
import { sendOutput } from './output.ts'
import { adoptGuard } from './termination-guard.ts'
import { importThreadModule } from './thread-module.ts'
import { WorkerHost } from './worker-host.ts'

assert(!workerThreads.isMainThread, 'this file runs in a worker')
const seed: WorkerSeed = workerThreads.workerData
const supervisor = seed.port
// A library takes any `workerData` for its own. Not every runtime lets it be changed.
Reflect.set(workerThreads, 'workerData', undefined)
nodeModule.syncBuiltinESMExports?.()
if (seed.nodeOptions !== undefined) process.env['NODE_OPTIONS'] = seed.nodeOptions
sendOutput(seed.unprinted, (output) => supervisor.postMessage(output))

// No top-level `await`: this file also runs as a script. A module that fails to load ends the thread.
void importThreadModule(seed.module).then((module) => {
  supervisor.once('message', (init: WorkerInit) => {
    adoptGuard(init.guard)
    const host = new WorkerHost(init, module, (report) => supervisor.postMessage(report))
    expose(host satisfies WorkerControl, nodeEndpoint(init.port))
    host.begin()
  })
})
