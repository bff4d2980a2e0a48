// The options of a thread that runs users' code. Node applies its configuration file only to a thread that is started
// without flags and an environment of its own.
import type { WorkerOptions } from 'node:worker_threads'
import { nodeOptions, preloads, threadOptions } from '@actorlog/io-node/thread-options'

const CONFIG_FILE = /^--(experimental-(default-)?)?config-file$/

let hasWarned = false

/** `execArgv` has the flags of this thread, and those of its preloads that the new thread is to run. */
export function inheritingOptions(execArgv: readonly string[]): WorkerOptions {
  const options = threadOptions(execArgv)
  const names = nodeOptions().map(({ name }) => name)
  if (!names.some((name) => CONFIG_FILE.test(name))) return options
  const leftOut = preloads()
    .map(({ flag, module }) => `${flag}=${module}`)
    .filter((option) => !options.execArgv.includes(option))
  if (names.includes('--input-type')) leftOut.push('--input-type')
  if (leftOut.length === 0) return {}
  if (!hasWarned) {
    const text = `The worker threads run without the options of Node's configuration file, because they must run without ${leftOut.join(' and ')}. Pass those options on the command line or in NODE_OPTIONS.`
    process.emitWarning(text, 'ActorWarning')
  }
  hasWarned = true
  return options
}
