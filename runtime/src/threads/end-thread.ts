// How a worker ends itself when it cannot go on.

/**
 * The error stays uncaught, and so reaches the supervisor as the cause of the thread's death. Call it from a callback
 * of the event loop.
 */
export function endThread(error: Error): never {
  // Any listener would keep the thread alive.
  process.removeAllListeners('uncaughtException')
  throw error
}
