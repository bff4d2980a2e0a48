// The containers of a run's applications: their names, and that none is running before the run.

import { ScenarioError } from '@actorlog/chaos/scenario'
import { Docker } from './docker.ts'
import type { Environment } from './process-system.ts'
import type { Program } from './programs.ts'
import { messageOf } from './run-context.ts'

const NAME = /^[a-z\d][\w.-]*$/i

/** Throws a ScenarioError. A run must not kill a container that it has not started. */
export async function expectFreeContainers(
  programs: readonly Program[],
  env: Environment,
): Promise<void> {
  const names = new Set<string>()
  for (const program of programs)
    for (let slot = 0; slot < program.slots; slot++) {
      const name = program.containerOf(slot)
      if (name === undefined) continue
      const refuse = (why: string): never => {
        throw new ScenarioError(`the container '${name}'`, why)
      }
      if (!NAME.test(name)) refuse('its name must be letters, digits, dots, dashes and underscores')
      if (names.has(name))
        refuse(
          'each process needs its own; write {{instance}} in the name, and $ACTORLOG_INSTANCE in the command',
        )
      names.add(name)
      const docker = new Docker({ ...env, ...program.envOf({}) })
      const found = await docker.find(name).catch((error: unknown) => refuse(messageOf(error)))
      if (found?.State.Running)
        refuse(
          `it is running already, and the command must start it; first run: docker stop ${name}`,
        )
    }
}
