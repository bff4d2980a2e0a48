// C26: a group's offset of a partition is a register: all writes and reads fit one order in time. Each commit carries a
// unique mark, so every read identifies its write, and zones decide (Gibbons and Korach, 1997): the time from when a
// value is first proven to be there until its last read. Reads that are only stale belong to C27.
import type { CommittedOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import {
  type OffsetRegister,
  registersOf,
  staleReads,
  type WrittenOffset,
} from './offset-register.ts'

/** Committed offsets are linearizable, and are the ones that were committed. */
export const offsetRegister: Checker = {
  id: 'C26',
  name: 'committed-offset-register',
  promise: 'committed offsets are linearizable: every read returns the latest commit',
  check(evidence: Evidence): readonly Finding[] {
    return registersOf(evidence)
      .flatMap((register) => [...invented(register), ...tangled(register)])
      .slice(0, FINDINGS_MAX)
  },
}

function invented(register: OffsetRegister): Finding[] {
  const findings: Finding[] = []
  for (const read of register.reads) {
    const write = register.writes.get(read.mark)
    const commit = write?.commit
    let wrong: string | undefined
    if (write === undefined) wrong = 'but was never committed'
    else if (commit !== undefined && commit.offset !== read.offset)
      wrong = `but that commit was of offset ${commit.offset}`
    else if (commit?.outcome === 'fail') wrong = 'but that commit had failed'
    else if (commit !== undefined && commit.calledAtUs > (read.endedAtUs as number))
      wrong = 'but had not been committed yet'
    if (wrong === undefined) continue
    const said = `offset ${read.offset} (commit ${read.mark}) was read, ${wrong}`
    findings.push(finding(register, said, read, commit === undefined ? [] : [commit.index]))
  }
  return findings
}

interface Zone {
  readonly write: WrittenOffset
  readonly low: number
  readonly high: number
  readonly isForward: boolean
}

/** Two forward zones must not overlap, and no backward zone may lie within a forward one. */
function tangled(register: OffsetRegister): Finding[] {
  const stale = new Set(staleReads(register).map(({ read }) => read))
  const zones = [...register.writes.values()].flatMap((write) => zoneOf(write, stale))
  zones.sort((one, other) => one.low - other.low)
  const findings: Finding[] = []
  let open: Zone | undefined
  for (const zone of zones) {
    const overlaps = open !== undefined && zone.low < open.high
    if (open !== undefined && overlaps && (zone.isForward || zone.high < open.high)) {
      const [one, other] = [open.write, zone.write].map(({ mark }) => mark || 'nothing')
      const read = zone.write.reads[0] ?? open.write.reads[0]
      const commits = [open.write.commit, zone.write.commit].flatMap((one) => one?.index ?? [])
      const said = `no order of the commits explains when ${one} and ${other} were read`
      if (read !== undefined) findings.push(finding(register, said, read, commits))
    }
    if (zone.isForward && (open === undefined || zone.high > open.high)) open = zone
  }
  return findings
}

function zoneOf(write: WrittenOffset, stale: ReadonlySet<CommittedOperation>): Zone[] {
  const reads = write.reads.filter((read) => !stale.has(read))
  // A commit with an unknown outcome that nobody read may never have happened.
  if (reads.length === 0 && write.commit?.outcome !== 'ok') return []
  const ended = Math.min(write.endedAtUs, ...reads.map(({ endedAtUs }) => endedAtUs as number))
  const called = Math.max(write.calledAtUs, ...reads.map(({ calledAtUs }) => calledAtUs))
  const isForward = ended < called
  return [{ write, low: Math.min(ended, called), high: Math.max(ended, called), isForward }]
}

function finding(
  { name, topic, partition }: OffsetRegister,
  said: string,
  read: CommittedOperation,
  commits: readonly number[],
): Finding {
  return {
    checker: 'C26',
    sentence: `${name}: ${said}`,
    atUs: read.endedAtUs ?? 0,
    topic,
    partition,
    offset: read.offset,
    operations: [...commits, read.index],
  }
}
