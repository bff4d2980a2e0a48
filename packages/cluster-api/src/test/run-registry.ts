// Gives each run of `withSystem` a schema registry of its own.

import type { Exchange } from '@actorlog/schema-registry/client'
import type { RunGlobals } from '@actorlog/with-system'
import { loadRegistryCode, type TestRegistry, testRegistry } from '../schemas/test-registry.ts'

const load = () => Promise.all([loadRegistryCode(), import('@actorlog/schema-registry/memory')])
let loading: ReturnType<typeof load> | undefined

/** Loads the registry's code before virtual time begins, unless no codec has needed a registry so far. */
export async function registryGlobals(): Promise<RunGlobals> {
  if (testRegistry.hasCodecs) {
    loading ??= load()
    await loading
  }
  return () => {
    let exchange: Exchange | undefined
    const open: TestRegistry['open'] = async () => {
      loading ??= load()
      const [code, { memoryRegistry }] = await loading
      exchange ??= memoryRegistry()
      return { ...code, exchange }
    }
    // A new object for each process, whose codecs then begin without any schema, as those of a real process do.
    return () => [[testRegistry, 'current', { open }]]
  }
}
