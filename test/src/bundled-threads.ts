// `startThreads` with the bundle's code on the threads, as users have it. Unbundled, each thread loads for a second.
import { startThreads as start } from '@actorlog/broker'

const chooser = new URL('../../packages/library/dist/cluster-program.js', import.meta.url)
const { threadPrograms } = await import(chooser.href)

/** Uses the modules if they are newer than the bundle. */
export const startThreads: typeof start = (options) =>
  start({ ...options, bundled: threadPrograms() })
