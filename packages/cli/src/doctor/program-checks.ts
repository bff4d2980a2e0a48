// Checks the processors, entities and workflows of a cluster for blocked keys, which no lag shows.

import type { Client } from '@actorlog/client'
import {
  blockedText,
  lastingBlockedWork,
  listingCommand,
  possibleGroups,
} from '@actorlog/operations/groups'
import { type Finding, failed, ok, warning } from './finding.ts'

const READ_MS = 6000

/** No finding for a cluster without such programs. */
export async function checkPrograms(client: Client, timeoutMs: number): Promise<Finding[]> {
  const groups = await possibleGroups(client)
  const findings = await Promise.all(
    groups.sort().map((group) => checkProgram(client, group, timeoutMs)),
  )
  const problems = findings.filter((it): it is Finding => it !== undefined && it.status !== 'ok')
  if (problems.length > 0) return problems
  const count = findings.filter((it) => it !== undefined).length
  return count === 0 ? [] : [ok('programs', `${count}, no blocked keys`)]
}

async function checkProgram(
  client: Client,
  group: string,
  timeoutMs: number,
): Promise<Finding | undefined> {
  try {
    // The check of the partitions names those without a leader.
    const call = { timeout: READ_MS, onUnavailable: () => {} }
    const work = await lastingBlockedWork(client, group, call, timeoutMs)
    if (work === undefined) return undefined
    const subject = `the ${work.program.type} ${work.program.name}`
    const blocked = blockedText(work)
    if (blocked === undefined) return ok('programs', subject)
    const finding = work.blockedKeys === null ? warning : failed
    return finding('programs', `${subject} has ${blocked}`, listingCommand(work))
  } catch (error) {
    const cause = error instanceof Error ? error.message : String(error)
    return warning('programs', `${group} cannot be checked: ${cause}`, 'actorlog partition list')
  }
}
