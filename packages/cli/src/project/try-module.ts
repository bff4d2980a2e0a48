// Finds out whether a module above the current directory has a `name`. A module without one must not disturb the start,
// so it runs on a thread of its own, where it can neither print nor end the process.

import { pathToFileURL } from 'node:url'
import { Worker } from 'node:worker_threads'
import type { Io } from '../io.ts'
import { nameInFile } from './name-in-file.ts'
import { recordName } from './recorded-name.ts'

const RUN_MS = 10_000
const PROGRAM = `import('node:worker_threads').then(async ({ parentPort, workerData }) =>
  parentPort.postMessage((await import(workerData)).default?.name !== undefined))`

/** Undefined if it has a name. The result is recorded for other commands. */
export async function whyModuleIsUnnamed(
  path: string,
  env: Io['env'],
): Promise<string | undefined> {
  const isNamed = await hasName(path)
  if (isNamed === undefined) return 'it has an error'
  const name = isNamed ? await nameInFile(path, env) : undefined
  // `exec` runs without a state folder too, and `start` warns when it fails to record the name itself.
  await recordName(env, path, name).catch(() => {})
  return isNamed ? undefined : 'it has no name'
}

/** Undefined if the module throws, exits or hangs. */
function hasName(path: string): Promise<boolean | undefined> {
  const workerData = pathToFileURL(path).href
  const worker = new Worker(PROGRAM, { eval: true, workerData, stdout: true, stderr: true })
  const timer = setTimeout(() => void worker.terminate(), RUN_MS)
  return new Promise<boolean | undefined>((resolve) => {
    worker.once('message', (answer) => resolve(answer === true))
    worker.on('error', () => resolve(undefined)).once('exit', () => resolve(undefined))
  }).finally(() => {
    clearTimeout(timer)
    void worker.terminate()
  })
}
