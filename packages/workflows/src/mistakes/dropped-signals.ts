// Finds signals that a handler has only put into a variable, which `continueAsNew` then leaves behind. A function's
// variables cannot be seen, so it is replayed without those signals: if it goes the same way, they have had no effect.
import { encodeValue } from '@actorlog/stateful-engine/state'
import type { Changes } from '../decisions/changes.ts'
import { callId, describeCall, isMet, usesVariables } from '../function/calls.ts'
import type { Execution } from '../function/execution.ts'
import { replayCalls, storedRunOf } from '../replay/replay.ts'
import type { Entry } from '../store/records.ts'

/** Each costs up to two replays. */
const NAMES_MAX = 4

/**
 * With `startOn`, each event is meant to be in some run. A handler that takes one after the last step leaves it in
 * none.
 */
export function checkLateEvents(changes: Changes, { end, handlers }: Execution): void {
  const { settings, state } = changes.run
  if (end === undefined || 'next' in end || state.endedAfter !== undefined) return
  if (!settings.startOn.some((name) => handlers.has(name))) return
  const entries = changes.readEntries()
  const last = entries.findLast(({ type }) => usesVariables({ type }) && type !== 'sleep')
  const isEvent = ({ type, name, request }: Entry): boolean =>
    type === 'handler' && request === undefined && settings.startOn.includes(name)
  const late = last && entries.find((it) => it.number > last.number && isEvent(it))
  if (last === undefined || late === undefined) return
  const text = `The signal '${late.name}' may be lost: its handler has taken it after ${describeCall(last)} was called, and the run has ended. Take such signals with this.receive(), which leaves late ones to the next run.`
  changes.warn(text, 'warning')
}

/** Warns if the function has just called `continueAsNew`, and has dropped such signals. */
export async function checkDroppedSignals(changes: Changes, execution: Execution): Promise<void> {
  const { end, gate, progress } = execution
  const { settings, state } = changes.run
  if (end === undefined || !('next' in end) || state.endedAfter !== undefined) return
  if (execution.handlers.size === 0 || execution.runningHandlers > 0) return
  const entries = changes.readEntries()
  const signals = entries.filter(({ type, request }) => type === 'handler' && request === undefined)
  const next = encodeValue(end)
  const gateEntry = isMet(gate) && entries.find((it) => gate && callId(it) === callId(gate))
  // A step may have used any earlier signal, unless the condition that led to it shows that work is left.
  const ways = [
    ['lostSignal', gateEntry ? gateEntry.end?.position : undefined],
    ['event', entries.findLast(usesVariables)?.after ?? 0],
  ] as const
  for (const name of [...new Set(signals.map((it) => it.name))].slice(-NAMES_MAX)) {
    for (const [level, from = Number.POSITIVE_INFINITY] of ways) {
      const last = signals.filter((it) => it.name === name && (it.end?.position ?? 0) > from)
      const { value } = Object(last.at(-1)?.end?.outcome)
      const mayBeRepeated = value === undefined || next.includes(encodeValue(value))
      if (last.length === 0 || (level === 'event' && mayBeRepeated)) continue
      const stored = storedRunOf(changes)
      const numbers = new Set(last.map(({ number }) => number))
      const without = { ...stored, entries: stored.entries.filter((it) => !numbers.has(it.number)) }
      // If the function cannot get there without them, they have had an effect.
      const other = await replayCalls(settings, without, { testsConditions: true })
      if (!other || encodeValue(other.execution.end) !== next) continue
      const isSame = encodeValue(other.execution.progress) === encodeValue(progress)
      if (level === 'event' ? !isSame : isMet(other.execution.gate)) continue
      const text = `The signal '${name}' ${level === 'event' ? 'may be' : 'is'} lost: its handler has taken it, and continueAsNew() has got the same input as without it. Pass what the handler collects in that input, or take such signals with this.receive(), which leaves the others stored.`
      changes.warn(text, level)
      break
    }
  }
}
