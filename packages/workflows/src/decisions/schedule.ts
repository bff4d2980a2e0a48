// The option `schedule`. It is an entity of the workflow's kind with a repeating timer, and the parent of the runs that
// it starts, so it learns when each has ended. Pure.

import { firstDelayMs, type Repetition, repetitionOf } from '@actorlog/entities/extension'
import { invalid } from '@actorlog/runtime/actors'
import type { TimerSchedule } from '@actorlog/stateful-engine/handlers'
import { checkObject } from '@actorlog/stateful-engine/handlers'
import { storedValue } from '@actorlog/stateful-engine/messages'
import { copyOf, keyOf } from '../function/calls.ts'
import type { Outcome, Parent, RunState } from '../store/records.ts'
import type { Changes } from './changes.ts'

/** When runs of a workflow start by themselves. The id of each is its time, such as `2030-01-31T03:00:00.000Z`. */
export interface WorkflowSchedule<Input = unknown> extends TimerSchedule {
  /**
   * What happens at a time when the run before has not ended. 'skip' starts none, 'queue' starts it afterwards,
   * 'cancel' cancels that run and then starts it, and 'allow' starts it at once. Default 'skip'.
   */
  readonly overlap?: 'skip' | 'queue' | 'cancel' | 'allow'
  /** The input of each run. */
  readonly input?: Input
}

/** A `WorkflowSchedule` that is checked. */
export interface Schedule {
  readonly repetition: Repetition
  readonly overlap: NonNullable<WorkflowSchedule['overlap']>
  readonly input: Outcome
}

/** The times are those of ticks. */
export interface ScheduleState {
  /** The `Repetition` that the timer was set with. */
  timer?: string
  running?: number | undefined
  queued: number[]
}

export const SCHEDULE_ID = 'actorlog.schedule'
/** A message for a run with that id is held by this version. It would delete an empty state, with the timer. */
export const SCHEDULE_STATE: Partial<RunState> = { status: 'waiting', version: 2 ** 31 }
const OVERLAPS = ['skip', 'queue', 'cancel', 'allow']
const KEYS = ['cron', 'interval', 'timeZone', 'skipMissed', 'overlap', 'input']
const QUEUED_MAX = 1000

export function scheduleOf(given: WorkflowSchedule): Schedule {
  checkObject(given, KEYS, "'schedule'")
  const { overlap = 'skip', input, ...times } = given
  if (!OVERLAPS.includes(overlap)) throw invalid(`'overlap' takes one of ${OVERLAPS.join(', ')}.`)
  const repetition = repetitionOf(times)
  // For its checks.
  firstDelayMs(repetition, 0)
  return { repetition, overlap, input: copyOf(storedValue(input, "The 'input' of the schedule")) }
}

/** A time has come. */
export function tick(changes: Changes, state: ScheduleState, at: number): void {
  const { name, schedule } = changes.run.settings
  const { running, queued } = state
  if (schedule === undefined) return
  if (running === undefined || schedule.overlap === 'allow') return start(changes, state, at)
  let skipped = [at]
  if (schedule.overlap === 'cancel') {
    changes.tell({ ...parentOf(changes, running), id: idOf(running) }, 'cancel', [null])
    skipped = queued.splice(0, queued.length, at)
  } else if (schedule.overlap === 'queue' && queued.length < QUEUED_MAX) return void queued.push(at)
  for (const time of skipped) {
    const text = `The schedule of '${name}' skips ${idOf(time)}, as the run ${idOf(running)} has not ended.`
    changes.mistakes.push({ text, level: 'status' })
  }
}

/** The run of that time has ended, or was deleted. */
export function scheduledRunEnded(changes: Changes, state: ScheduleState, at: number): void {
  if (state.running !== at) return
  state.running = undefined
  const next = state.queued.shift()
  if (next !== undefined) start(changes, state, next)
}

function start(changes: Changes, state: ScheduleState, at: number): void {
  const { settings, now, nextSequence } = changes.run
  if (settings.schedule === undefined) return
  const parent = parentOf(changes, at)
  const token = keyOf(settings.name, `${at} ${now} ${nextSequence()}`)
  changes.tell({ ...parent, id: idOf(at) }, 'start', [token, settings.schedule.input, parent])
  state.running = at
}

function parentOf({ run }: Changes, at: number): Parent {
  const { name: workflow, partitions } = run.settings
  return { workflow, partitions, id: SCHEDULE_ID, partition: run.partition, token: '', number: at }
}

function idOf(at: number): string {
  return new Date(at).toISOString()
}
