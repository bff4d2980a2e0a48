// An error counts as survived only when the consumer shows that it goes on.

import { compileScenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { ApplicationHistory } from '../../tap/application-history.ts'
import type { WireEvent } from '../../tap/events.ts'
import { injectRemainingErrors } from '../phases/remaining-errors.ts'
import { Recovery } from './recovery.ts'

const PLACE = { topic: 'events', partition: 0 }
const END = 5
const waits = { isOver: false, until: async (test: () => boolean) => test() }

/** For an application that has fetched `PLACE`, and has finished so many of its records. */
function recoveryOf(world: { nowMs: number }, history: ApplicationHistory, done: number): Recovery {
  const partitions = history.reads.map((reads) => ({
    reads,
    endOffset: END,
    done,
    hasOutput: false,
  }))
  return new Recovery({ world, history, waits }, { partitions, ownPartitions: [] })
}

// The feed waits for an application that is behind with its commits, as on a busy machine.
for (const type of ['joining', 'other'] as const)
  t.test(`a consumer without new records must fetch again after its ${type} request`, async (t) => {
    const world = { nowMs: 0 }
    const history = new ApplicationHistory({ now: () => world.nowMs })
    const observe = (event: WireEvent, instance = 1): void => {
      world.nowMs += 100
      history.observe(event, { instance })
    }
    observe({ type: 'fetch', request: 1, positions: [{ ...PLACE, offset: 0 }] })
    observe({ type: 'fetched', request: 1, ...PLACE, from: 0, to: END })
    const recovery = recoveryOf(world, history, 0)
    const instance = type === 'joining' ? 1 : 2
    observe({ type, request: 2 }, instance)
    recovery.disturbed()
    world.nowMs += 30_000
    t.equal(recovery.isComplete, false)
    // With a fetch session, the request names no partition.
    observe({ type: 'fetch', request: 3, positions: [] }, instance)
    t.equal(recovery.isComplete, true)
  })

t.test('an error is not excused before the new process has resumed its input', async (t) => {
  let [isStarting, isExcused] = [false, false]
  const errors = {
    count: 0,
    nextErrorMs: () => (errors.count > 0 || isExcused ? undefined : 0),
    excuse: () => (isExcused = true),
    leave: () => {},
  }
  const recovery = {
    async stuckSince(): Promise<void> {
      if (isStarting) errors.count += 1
    },
  }
  const runner = {
    ...{ recovery, faults: { errors }, instances: { isAtWork: true } },
    context: { world: { nowMs: 0 }, waits },
    applications: { runners: [], inTurn: async () => (isStarting = true) },
  }
  const { signal } = new AbortController()
  await injectRemainingErrors(runner as never, ['join'], compileScenario({}), signal)
  t.same({ injected: errors.count, isExcused }, { injected: 1, isExcused: false })
})

// Each process of the job is gone before it has idled for long, and one that finds no lag does not even fetch.
t.test('a job that has finished its input and has exited with 0 has resumed', async (t) => {
  const isComplete = (done: number, isFailure: boolean): boolean => {
    const world = { nowMs: 0 }
    const history = new ApplicationHistory({ now: () => world.nowMs })
    history.observe({ type: 'fetch', request: 1, positions: [{ ...PLACE, offset: 0 }] })
    history.observe({ type: 'fetched', request: 1, ...PLACE, from: 0, to: END })
    const recovery = recoveryOf(world, history, done)
    recovery.disturbed()
    for (const instance of [2, 3, 4]) {
      world.nowMs += 1_000
      history.note({ type: 'exited', isFailure, text: 'exited' })
      history.observe({ type: 'joining', request: instance }, { instance })
    }
    return recovery.isComplete
  }
  t.equal(isComplete(END, false), true)
  t.equal(isComplete(END - 1, false), false, 'with input left')
  t.equal(isComplete(END, true), false, 'after a failure')
})
