// A test of entities and processors in virtual time. The simulator is loaded when the test runs, so that a file which
// only uses real clusters does not pay for it.
import { ActorError } from '@actorlog/runtime/actors'
import type { SystemTest, SystemTestOptions } from '@actorlog/with-system'
import { registryGlobals } from './run-registry.ts'

/**
 * Returns the body of one test that runs entities and processors in virtual time, for any test runner. With `faults`,
 * the body runs several times, each on a new cluster.
 *
 * @example
 * ```ts
 * const cart = entity('cart', { state: () => ({ items: 0 }), on: { add: (state) => ++state.items } })
 * const body = withSystem({ run: [cart] }, async ({ system }) => {
 *   console.log(await system.entity(cart, 'cart-1').ask.add())
 * })
 * ```
 */
export function withSystem(options: SystemTestOptions, body: SystemTest): () => Promise<void> {
  if (typeof body !== 'function')
    throw new TypeError('call withSystem(options, ({ system, advance }) => { … })')
  return async () => {
    if (process.versions['bun'] !== undefined)
      throw new ActorError(
        'ACTOR_INVALID_ARGUMENT',
        'withSystem() needs Node, as Bun does not show what is pending in its event loop. Use useCluster() and System.start() here.',
      )
    checkRealTimers()
    const { runSystemTest } = await import('@actorlog/with-system')
    await runSystemTest(options, body, await registryGlobals())
  }
}

/** Refuses fake timers. The check precedes the import of the simulator, which would keep the fakes for later tests. */
function checkRealTimers(): void {
  const probe = setImmediate(() => {})
  const hasRealImmediates =
    typeof probe.hasRef === 'function' && process.getActiveResourcesInfo().includes('Immediate')
  clearImmediate(probe)
  const hasRealDate = Date.name === 'Date' && Object.getPrototypeOf(Date) === Function.prototype
  // Virtual time replaces `now` in the prototype, which the fake of Jest and Vitest lacks.
  const hasRealClocks = hasRealDate && Object.getPrototypeOf(performance) !== null
  if (hasRealImmediates && hasRealClocks) return
  throw new ActorError(
    'ACTOR_REAL_WORLD',
    'Fake timers are on. Turn them off: this test has a virtual time of its own.',
  )
}
