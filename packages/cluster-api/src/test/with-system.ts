// A test of entities and processors in virtual time. The simulator is loaded when the test runs, so that a file which
// only uses real clusters does not pay for it.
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
    const { runSystemTest } = await import('@actorlog/with-system')
    await runSystemTest(options, body, await registryGlobals())
  }
}
