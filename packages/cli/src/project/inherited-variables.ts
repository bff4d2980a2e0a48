// A shell keeps its variables when it changes to another checkout. A command says so if they lead it back.

import { harmOf } from '../harm.ts'
import type { Io } from '../io.ts'
import { warnAlways } from '../output/warning.ts'
import { clustersAt } from '../start/port-owner.ts'
import type { Origin } from './data-owner.ts'
import { belongsText, expectOwn, otherCheckout } from './ownership.ts'
import { nearestFile } from './project-file.ts'
import { namingFile } from './project-name.ts'

/** For a command that takes its addresses from `variable`, which lifts no guard of another checkout's cluster. */
export async function expectOwnInVariables(io: Io, variable: string): Promise<void> {
  for (const life of await clustersAt(io.env, io.env[variable]?.split(',') ?? [])) {
    if (life.claim?.command === 'exec') continue
    if (harmOf(io.command?.()) !== undefined) {
      const advice = `The variables of this shell name that cluster, in ${variable}`
      expectOwn(io, life, await namingFile(io), advice)
    }
    warnOfVariable(io, variable, life.name, life.claim)
  }
}

/** For a command that was given `name`. `origin` is that of the cluster, or of its data. */
export function warnOfInheritedName(io: Io, name: string, origin: Origin | undefined): void {
  const variable = variableOf(io, 'name')
  if (variable !== undefined && io.env[variable] === name)
    warnOfVariable(io, variable, name, origin)
}

/** The variable that has given an option of the running command; undefined if a flag has, or nothing. */
export function variableOf(io: Io, option: 'name' | 'commandConfig'): string | undefined {
  for (let it = io.command?.() ?? null; it !== null; it = it.parent)
    if (it.getOptionValueSource(option) === 'cli') return undefined
  const variable = option === 'name' ? 'ACTORLOG_NAME' : 'ACTORLOG_COMMAND_CONFIG'
  return io.env[variable] ? variable : undefined
}

function warnOfVariable(io: Io, variable: string, name: string, origin: Origin | undefined): void {
  const owner = origin && otherCheckout(origin, nearestFile())
  if (owner === undefined) return
  const cure = 'To choose a cluster yourself, add --name'
  warnAlways(io, `${belongsText(name, owner)}, and ${variable} leads this command to it. ${cure}`)
}
