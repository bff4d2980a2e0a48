// A shell keeps its variables when it changes to another checkout. A command says so if they lead it back.

import { harmOf } from '../harm.ts'
import type { Io } from '../io.ts'
import { warnAlways } from '../output/warning.ts'
import { startedClustersAt } from '../start/port-owner.ts'
import type { Origin } from './data-owner.ts'
import { belongsText, expectOwn, otherCheckout } from './ownership.ts'
import { nearestFile } from './project-file.ts'
import { namingFile } from './project-name.ts'

/**
 * For a command that takes its addresses from `variable`. The variables of `actorlog env` do not lift the guard of
 * another checkout's cluster. A token shows that they are those variables, and not a KAFKA_BROKERS of the user's own.
 * It does not show the cluster, because each start has a new token.
 */
export async function expectOwnInVariables(io: Io, variable: string): Promise<void> {
  for (const life of await startedClustersAt(io.env, io.env[variable]?.split(',') ?? [])) {
    if (io.env['ACTORLOG_TOKEN'] && harmOf(io.command?.()) !== undefined) {
      const advice = "The variables of 'actorlog env' in this shell name that cluster"
      expectOwn(io, life, await namingFile(io), advice)
    }
    warnOfVariable(io, variable, life.name, life.claim)
  }
}

/** For a command that was given `name`. `origin` is that of the cluster, or of its data. */
export function warnOfInheritedName(io: Io, name: string, origin: Origin | undefined): void {
  if (io.env['ACTORLOG_NAME'] !== name) return
  for (let it = io.command?.() ?? null; it !== null; it = it.parent)
    if (it.getOptionValueSource('name') === 'cli') return
  warnOfVariable(io, 'ACTORLOG_NAME', name, origin)
}

function warnOfVariable(io: Io, variable: string, name: string, origin: Origin | undefined): void {
  const owner = origin && otherCheckout(origin, nearestFile())
  if (owner === undefined) return
  const cure = 'To choose a cluster yourself, add --name'
  warnAlways(io, `${belongsText(name, owner)}, and ${variable} leads this command to it. ${cure}`)
}
