// What a test can do. All of it runs in the test's own simulated process, and sees only what is committed.
import {
  ActorlogError,
  type AnyTopic,
  bytesToDecode,
  type Client,
  type Codec,
  type ConsumedRecord,
  codec,
  durationMs,
  type KeyOf,
  type ValueOf,
} from '@actorlog/client'
import { type ActorEvent, checkKeys, invalid, messageOf } from '@actorlog/runtime/actors'
import { type RawRecord, RETRY_MS, readUpTo, type StatefulSystem } from '@actorlog/stateful-system'
import { backlogOfProcessors, type Logs, type Progress, progressOf } from './progress.ts'
import type { SkippingClock } from './skipping-clock.ts'
import type { Runnable, TestSystem } from './system-test.ts'

/** Passes in full before each timer, since entities look at the wall clock once a second. */
const LEAD_MS = 1_000
const TAIL_MS_MAX = 200_000
const TAKE_OVER_MS = 1_000
const STEPS_MAX = 10_000
const LOOK_MS = { min: 10, max: 1_000 }
/** A retry that is further off is not waited for. */
const RETRY_PAUSE_MS_MAX = 360_000
/** One wait passes through the retries of so many dead letters that follow each other. */
const DEAD_LETTERS_MAX = 24
/** A partition that fails this often while no fault acts will go on failing. */
const FAILURES_MAX = 12
const RETRY_HINT = 'to pass through retries that take long, call advance() with a duration'
const BUSY_HINT =
  'look for a handler that never returns, or for messages that cause each other without end'

/** What a test's functions know of their run. */
export interface RunState {
  readonly events: readonly ActorEvent[]
  readonly clock: SkippingClock
  readonly logs: Logs
  /** Rises with each write to a broker. */
  readonly writes: number
  /** The faults, brokers and processes that are not at rest, in words. */
  readonly unsettled: readonly string[]
  /** How long the definitions may be busy: longer than `handlerTimeout`. */
  readonly busyMsMax: number
  /** The test has got further. */
  stepped(): void
  /** What the processes run. */
  readonly definitions: readonly Runnable[]
  restart(downMs: number, run?: readonly Runnable[]): void
  /** The new processes have taken over. */
  restarted(): void
}

interface Parts {
  readonly system: StatefulSystem
  readonly client: Client
  readonly state: RunState
}

/** Checks the option `run`. */
export function definitionsOf(given: readonly Runnable[]): readonly Runnable[] {
  const run = [given].flat()
  if (run.every((each) => each?.program !== undefined)) return run
  throw invalid("'run' takes definitions, as entity(), workflow() and processor() return them.")
}

/** The argument of a test. */
export function testSystemOf(parts: Parts): TestSystem {
  const { system, client, state } = parts
  let isAdvancing = false
  // The test has chosen a time between two attempts, so looking at the result must not move it.
  let isBetweenRetries = false
  const untilHandled = async (): Promise<void> => {
    if (!isBetweenRetries) return await throughRetries(parts)
    isBetweenRetries = Number.isFinite((await untilIdle(parts)).nextRetryAt)
  }
  return {
    system,
    cluster: client,
    events: state.events,
    async advance(duration) {
      const ms = durationMs(duration)
      if (isAdvancing) throw invalid('Await advance() before you call it again.')
      isAdvancing = true
      try {
        if (ms === 0) await untilHandled()
        else isBetweenRetries = Number.isFinite((await advance(parts, ms)).nextRetryAt)
      } finally {
        isAdvancing = false
      }
    },
    async records(topic: AnyTopic | string) {
      await untilHandled()
      return await readAll(client, topic)
    },
    async restart(options = {}) {
      if (typeof options !== 'object')
        throw invalid("restart() takes an object: { downFor: '1h' }.")
      checkKeys(options, ['downFor', 'run'], 'restart()')
      const downMs = durationMs(options.downFor ?? 0)
      const run = options.run === undefined ? undefined : definitionsOf(options.run)
      // Or what was sent just before would begin only afterwards.
      if (downMs > 0 || run !== undefined) await untilIdle(parts)
      state.restart(downMs, run)
      await untilIdle(parts)
      // Until a new owner has written, the logs show a long step of the old one as still running.
      if (state.definitions.some((it) => 'workflow' in it)) {
        await sleep(client, TAKE_OVER_MS)
        await untilIdle(parts)
      }
      state.restarted()
      await untilHandled()
    },
  }
}

/** Skips from one timer or retry to the next, so that each has its own time and what it causes is done by then. */
async function advance(
  parts: Parts,
  ms: number,
  tailMs = tailOf(parts.state.definitions),
): Promise<Progress> {
  const { client, state } = parts
  const { clock } = client.doors
  let progress = await untilIdle(parts)
  const endsAt = clock.timestamp() + ms
  for (let steps = 0; clock.timestamp() < endsAt; steps++) {
    if (steps === STEPS_MAX)
      throw invalid(
        `advance() has stopped after ${STEPS_MAX} timers and retries, ${Math.round((endsAt - clock.timestamp()) / 1000)} s before its end. A timer repeats too often for so long a time: lengthen its interval, or advance less.`,
      )
    const untilMs = Math.min(endsAt, progress.nextTimerAt, progress.nextRetryAt) - clock.timestamp()
    const gapMs = Math.max(0, Math.ceil(Math.min(untilMs, state.clock.untilNextMs)))
    const skipMs = Math.max(0, Math.min(gapMs - LEAD_MS, endsAt - tailMs - clock.timestamp()))
    const stepEndsAt = clock.timestamp() + gapMs
    state.clock.skip(skipMs)
    await sleep(client, gapMs - skipMs)
    state.clock.release(stepEndsAt - clock.timestamp())
    progress = await untilIdle(parts)
  }
  // A partition that has started again after a fault needs the whole tail again to notice an idle input.
  while (tailMs > LEAD_MS && state.clock.heldForMs > 0) {
    await sleep(client, Math.ceil(state.clock.heldForMs))
    progress = await untilIdle(parts)
  }
  return progress
}

/** The end of a time, which passes in full. */
function tailOf(run: readonly Runnable[]): number {
  // Processors notice an idle input by the monotonic clock, after at most three of these times. In a chain, one
  // notices it after the other.
  const idleMs = run.map((it) =>
    'settings' in it && it.settings.windowing ? it.settings.idleMs : 0,
  )
  return Math.min(TAIL_MS_MAX, LEAD_MS + 3 * idleMs.reduce((sum, ms) => sum + ms, 0))
}

/** Lets time pass until what has failed is handled or given up, unless its next attempt is far off. */
async function throughRetries(parts: Parts): Promise<void> {
  const { client, state } = parts
  const { clock } = client.doors
  const hasEntities = state.definitions.some((it) => 'entity' in it && !('workflow' in it))
  const limits = { events: state.events, busyMsMax: state.busyMsMax }
  // By default, an entity gives a message up only after that time.
  if (hasEntities) limits.busyMsMax += RETRY_MS
  let before = state.events.at(-1)
  let beganAt = clock.timestamp()
  let deadLetters = 0
  for (let { nextRetryAt } = await untilIdle(parts); ;) {
    const pauseMs = nextRetryAt - clock.timestamp()
    if (pauseMs > RETRY_PAUSE_MS_MAX) return
    const hasGivenUp = eventsAfter(state.events, before).some(({ type }) => type === 'deadLetter')
    if (hasGivenUp && ++deadLetters <= DEAD_LETTERS_MAX)
      [before, beganAt] = [state.events.at(-1), clock.timestamp()]
    const waitedMs = clock.timestamp() - beganAt
    checkNotStuck(limits, before, waitedMs, 'a message or record is retried', RETRY_HINT)
    nextRetryAt = (await advance(parts, Math.max(1, pauseMs), LEAD_MS)).nextRetryAt
  }
}

/** Waits until nothing is left to do at this time. */
async function untilIdle({ client, state }: Parts): Promise<Progress> {
  const run = state.definitions
  const { clock } = client.doors
  const beganAt = clock.now()
  let before = state.events.at(-1)
  for (let { writes } = state; ; { writes } = state) {
    const waitedMs = clock.now() - beganAt
    await sleep(client, Math.min(LOOK_MS.max, LOOK_MS.min + waitedMs / 4))
    let waiting = state.unsettled
    if (waiting.length > 0) before = state.events.at(-1)
    // A look is not worth its time while records are being written.
    else if (state.writes === writes || waitedMs > LOOK_MS.max) {
      const backlog = await backlogOfProcessors(client, run)
      const progress = progressOf(run, state.logs, clock.timestamp())
      waiting = [...backlog, ...progress.waiting, ...state.unsettled]
      // The definitions are asked one after the other, and one may have written to another meanwhile.
      if (waiting.length === 0 && state.writes === writes) {
        state.stepped()
        return progress
      }
    }
    const what = waiting.join(', ') || 'records are written without a pause'
    checkNotStuck(state, before, waitedMs, what, BUSY_HINT)
  }
}

/** `before` is the last event that does not count. */
function checkNotStuck(
  { events, busyMsMax }: Pick<RunState, 'events' | 'busyMsMax'>,
  before: ActorEvent | undefined,
  waitedMs: number,
  what: string,
  hint: string,
): void {
  const failures = eventsAfter(events, before).filter((event) => event.type === 'actorFailed')
  const last = failures.at(-1)
  const repeats = failures.filter(({ name, id }) => name === last?.name && id === last.id).length
  if (waitedMs < busyMsMax && repeats < FAILURES_MAX) return
  const why = last ? `; ${last.name}/${last.id} fails: ${messageOf(last.error)}` : ''
  const message = `still busy after ${Math.round(waitedMs / 1000)} s of virtual time: ${what}${why}`
  throw new ActorlogError('TIMED_OUT', message, { cause: last?.error, hint })
}

function eventsAfter(events: readonly ActorEvent[], before: ActorEvent | undefined): ActorEvent[] {
  return events.slice(before === undefined ? 0 : events.lastIndexOf(before) + 1)
}

async function readAll(
  client: Client,
  topic: AnyTopic | string,
): Promise<ConsumedRecord<KeyOf<AnyTopic>, ValueOf<AnyTopic>>[]> {
  const name = typeof topic === 'string' ? topic : topic.name
  const text = { decode: (bytes: Uint8Array | null) => bytes && codec.string.decode(bytes) }
  const codecs = typeof topic === 'string' ? { key: text, value: text } : topic
  const [described] = await client.admin.describeTopics([name], { offsets: false })
  const places = (described?.partitions ?? []).map(({ partition }) => ({ topic: name, partition }))
  const raw: RawRecord[] = []
  for (const { partition, offset: end = 0n } of await client.admin.listOffsets(places, 'latest'))
    await readUpTo(client, { topic: name, partition, from: 0n, end, each: (it) => raw.push(it) })
  const records = []
  for (const record of raw) {
    const key = await decoded(codecs.key, record.key, record)
    records.push({ ...record, key, value: await decoded(codecs.value, record.value, record) })
  }
  return records
}

/** A codec with a registry must look the record's schema up first. */
async function decoded(
  by: Pick<Codec<never, unknown>, 'decode' | 'prepareDecode' | 'prefixHeader'>,
  part: Uint8Array | null,
  record: RawRecord,
): Promise<unknown> {
  const bytes = bytesToDecode(by, part, record)
  await by.prepareDecode?.(bytes)
  return by.decode(bytes)
}

/** By the client's clock, which skips leave alone. */
function sleep({ doors }: Client, ms: number): Promise<void> {
  return new Promise((resolve) => doors.timer(ms, resolve))
}
