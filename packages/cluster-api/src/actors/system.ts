// The system that users get: that of `@actorlog/stateful-system`, and the server of its page.

import { checkInteger } from '@actorlog/runtime/actors'
import { StatefulSystem, type StatefulSystemOptions } from '@actorlog/stateful-system'

/** Options of `System.start`. */
export interface SystemOptions extends StatefulSystemOptions {
  /**
   * Serves a live view of the system's actors at `system.consoleUrl`, on loopback and with a token. `true` chooses a
   * free port, and a number is the port.
   */
  readonly console?: boolean | number | undefined
}

/** Actors and the threads they run on. Leaving an `await using` block closes it. */
export class System extends StatefulSystem {
  /**
   * Resolves when all worker threads are running.
   *
   * @example
   * ```ts
   * // Entities, processors and durable actors need a cluster; other actors do not.
   * await using system = await System.start({ cluster })
   * ```
   */
  static override async start(options: SystemOptions = {}): Promise<System> {
    const { console: page = false } = options
    const port = typeof page === 'boolean' ? 0 : page
    checkInteger(port, 'console', 0, 65_535)
    const system = await System.open(options, ['console'], (parts) => new System(parts))
    if (page === false) return system
    try {
      const { serveSystem } = await import('@actorlog/http-api/system')
      const inspectActors = system.inspectActors.bind(system)
      const client = system.client.bind(system)
      system.showAt(await serveSystem({ system, inspectActors, client }, port))
      return system
    } catch (error) {
      await system.close()
      throw error
    }
  }
}
