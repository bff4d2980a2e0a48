// C70: the threads of one process share a state directory, so a streams group (KIP-1071) gives a process each task at
// most once, whether active or standby.
import type { ClaimOperation } from '../history/operation.ts'
import { isHeartbeatExcused } from './c53-one-owner.ts'
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'

/** A task that a member has reported in each of its heartbeats since an accepted one. */
interface Holding {
  readonly since: ClaimOperation
  /** The accepted heartbeats in which other threads of the process have reported it meanwhile. */
  rivals: ClaimOperation[]
}

/** A removed member does not know it, so the heartbeats of both threads must have been accepted. */
export const oneCopy: Checker = {
  id: 'C70',
  name: 'one-copy',
  promise: 'a streams group never gives one process the same task twice',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    /** By group and process, then by client, then by task. */
    const processes = new Map<string, Map<number, Map<string, Holding>>>()
    for (const one of evidence.operations) {
      if (one.f !== 'claim' || one.process === undefined) continue
      const key = `${one.group} ${one.process}`
      const threads = processes.get(key) ?? new Map<number, Map<string, Holding>>()
      processes.set(key, threads)
      const before = threads.get(one.client)
      const held = new Map<string, Holding>()
      threads.set(one.client, held)
      for (const place of [...(one.partitions ?? []), ...(one.standby ?? [])]) {
        const task = nameOf(place)
        const holding = before?.get(task)
        if (one.outcome !== 'ok') {
          if (holding !== undefined) held.set(task, holding)
          continue
        }
        const rival = held.has(task) ? one : holding?.rivals.find((it) => isBefore(it, one))
        held.set(task, { since: holding?.since ?? one, rivals: [] })
        for (const [client, tasks] of threads) {
          const other = tasks.get(task)
          if (client !== one.client && other && isBefore(other.since, one)) other.rivals.push(one)
        }
        if (rival === undefined || isHeartbeatExcused(evidence, rival, one)) continue
        findings.push({
          checker: 'C70',
          sentence: `group ${one.group} let ${one.process} hold task ${task} twice, in ${rival.member} and ${one.member}`,
          atUs: one.endedAtUs ?? 0,
          ...place,
          operations: [rival.index, one.index],
        })
      }
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}

function isBefore(first: ClaimOperation, second: ClaimOperation): boolean {
  return (first.endedAtUs ?? 0) < second.calledAtUs
}
