// The few timeline entries that tell what happened: faults, leaders, replicas, and the operations in a finding. Routine
// operations are left out, and simultaneous changes are combined.
import type { Finding } from '@actorlog/simulator-checkers/checkers'
import { TOGETHER_US, topicOfLane } from '../run/partition-lanes.ts'
import type { TimelineEntry } from '../run/verdict.ts'

const LINES_MAX = 30
const FAULT = /^F[\d.]+$/
/** `kill at broker-1`. */
const ACT = / at /
/** States that a fault's entry already reports. */
const SAID_BY_FAULTS = new Set(['killed', 'paused'])

/** In order of time; if there are too many, the middle is replaced by a count. */
export function storyOf(
  timeline: readonly TimelineEntry[],
  finding?: Finding,
  linesMax: number = LINES_MAX,
): readonly TimelineEntry[] {
  const beginUs = Math.min(...timeline.map(({ atUs }) => atUs))
  const named = new Set(finding?.operations)
  const told = timeline
    .filter(({ operation, state, atUs }) => {
      if (operation !== undefined) return named.has(operation.index)
      // Initial states are not news.
      return state === undefined || (atUs > beginUs && !SAID_BY_FAULTS.has(state))
    })
    .sort((a, b) => a.atUs - b.atUs)
  return shortened(together(firstActs(told)), linesMax)
}

/** A cut link drops every message, in both directions: only the first act of a fault is shown. */
function firstActs(entries: readonly TimelineEntry[]): readonly TimelineEntry[] {
  const acts = new Map<string, Set<string>>()
  const firsts = entries.filter(({ lane, what }) => {
    if (!FAULT.test(lane) || !ACT.test(what)) return true
    const known = acts.get(lane)
    if (known === undefined) acts.set(lane, new Set([what]))
    else known.add(what)
    return known === undefined
  })
  return firsts.map((entry) => {
    const others = (acts.get(entry.lane)?.size ?? 1) - 1
    if (others === 0 || !ACT.test(entry.what)) return entry
    return { ...entry, what: `${entry.what} and ${others} more` }
  })
}

/** Partitions with the same change at the same time become one line. */
function together(entries: readonly TimelineEntry[]): readonly TimelineEntry[] {
  const lines: { entry: TimelineEntry; lanes: Set<string> }[] = []
  for (const entry of entries) {
    const isPartition = topicOfLane(entry.lane) !== undefined && entry.operation === undefined
    const same = lines.findLast(
      ({ entry: { atUs, what } }) => what === entry.what && entry.atUs - atUs < TOGETHER_US,
    )
    if (isPartition && same !== undefined) same.lanes.add(entry.lane)
    else lines.push({ entry, lanes: new Set([entry.lane]) })
  }
  return lines.map(({ entry, lanes }) =>
    lanes.size === 1 ? entry : { ...entry, lane: `${lanes.size} partitions` },
  )
}

function shortened(entries: readonly TimelineEntry[], linesMax: number): readonly TimelineEntry[] {
  if (entries.length <= linesMax) return entries
  const head = Math.ceil(linesMax / 2)
  const tail = linesMax - head - 1
  const atUs = entries[head]?.atUs ?? 0
  const left = { atUs, lane: '…', what: `${entries.length - head - tail} more` }
  return [...entries.slice(0, head), left, ...entries.slice(-tail)]
}
