// The registry that all codecs use within `withSystem`, in place of the one that they name.

import type { Exchange } from '@actorlog/schema-registry/client'

/** The code that codecs need. */
export interface RegistryCode {
  readonly formats: typeof import('@actorlog/record-schemas')
  readonly client: typeof import('@actorlog/schema-registry/client')
}

/** What one simulated process has of its run's registry. Codecs remember their lookups for each such object. */
export interface TestRegistry {
  open(): Promise<RegistryCode & { readonly exchange: Exchange }>
}

/** `current` is set only during the turn of a simulated process, so other code keeps its real registry. */
export const testRegistry: { current: TestRegistry | undefined; hasCodecs: boolean } = {
  current: undefined,
  hasCodecs: false,
}

export async function loadRegistryCode(): Promise<RegistryCode> {
  const [formats, client] = await Promise.all([
    import('@actorlog/record-schemas'),
    import('@actorlog/schema-registry/client'),
  ])
  return { formats, client }
}
