// The calls that an application makes without any input, as the worker of an inbox or the relay of an outbox does.
// A poll that finds nothing has messages of the same sizes each time, also with TLS. Any other size shows work.

import type { Removal } from '@actorlog/chaos/world'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { Poll, ServiceEvent } from '../services/services.ts'

/** How long an idle application is watched: `usual`, or from `min` to `max` if it has called long after an input. */
export const WATCH_MS = { usual: 600, min: 6_000, max: 35_000 }
/** The round trips of one poll follow each other within `gapMs`. `callsMax` ends a poll that never pauses. */
const POLL = { gapMs: 25, callsMax: 8 }
/** The sizes of some polls never repeat. */
const BUSY_POLLS_MAX = 12

function sizeOf({ service, type, size }: ServiceEvent): string {
  return `${service} ${type} ${size}`
}

/** Whether these bytes are no part of a poll that finds nothing. */
export function isWork(poll: Poll | undefined, event: ServiceEvent): boolean {
  return event.type !== 'connect' && !event.isUncounted && !poll?.sizes.has(sizeOf(event))
}

/** Keeps `unpromptedMs`, so that only an application with signs of a slow poll is watched for long. */
export function noteUnprompted({ services, context, requests }: ApplicationRunner): Removal {
  const { history, world } = context
  const sinceMs = world.nowMs
  return services.rules.add(({ type }) => {
    if (type !== 'response' || requests.inFlight > 0) return undefined
    const fetchedMs = history.reads.map(({ lastNewAtMs }) => lastNewAtMs)
    const lastMs = Math.max(sinceMs, services.respondedMs, ...fetchedMs)
    services.unpromptedMs = Math.max(services.unpromptedMs, world.nowMs - lastMs)
    return undefined
  })
}

/** Waits until the next poll has ended. Undefined if none begins within `waitMs`. */
async function nextPoll(
  { services, context: { waits, world } }: ApplicationRunner,
  waitMs: number,
  signal?: AbortSignal,
): Promise<Poll | undefined> {
  const [sizes, startMs] = [new Set<string>(), world.nowMs]
  const response = (ms: number): Promise<true | undefined> =>
    waits.event<true>(
      (done) =>
        services.rules.add((event) => {
          if (event.type === 'connect' || event.isUncounted) return undefined
          sizes.add(sizeOf(event))
          if (event.type === 'response') done(true)
          return undefined
        }),
      ms,
      signal,
    )
  let calls = 0
  while (calls < POLL.callsMax && (await response(calls === 0 ? waitMs : POLL.gapMs))) calls++
  return calls === 0 ? undefined : { calls, sizes, everyMs: world.nowMs - startMs }
}

/** The poll of an idle application, if it has one. */
export async function findPoll(runner: ApplicationRunner): Promise<Poll | undefined> {
  const [{ unpromptedMs }, { world }] = [runner.services, runner.context]
  const longMs = Math.min(WATCH_MS.max, Math.max(WATCH_MS.min, 2 * unpromptedMs))
  if (!(await nextPoll(runner, unpromptedMs < WATCH_MS.usual ? WATCH_MS.usual : longMs)))
    return undefined
  // That poll may have found the last input.
  await runner.context.waits.sleep(WATCH_MS.usual)
  const polls: Poll[] = []
  for (const endMs = world.nowMs + WATCH_MS.usual; world.nowMs < endMs || !polls[1];) {
    const poll = await nextPoll(runner, longMs)
    if (poll === undefined) return undefined
    polls.push(poll)
  }
  return {
    calls: Math.max(...polls.map(({ calls }) => calls)),
    everyMs: Math.max(...polls.map(({ everyMs }) => everyMs)),
    sizes: new Set(polls.flatMap(({ sizes }) => [...sizes])),
  }
}

/** Waits until so many polls in a row have found nothing. An input then has the time until the next poll. */
export async function afterEmptyPolls(
  runner: ApplicationRunner,
  count: number,
  signal?: AbortSignal,
): Promise<void> {
  const { poll } = runner.services
  for (let [empty, busy] = [0, 0]; poll && empty < count && busy < BUSY_POLLS_MAX;) {
    const next = await nextPoll(runner, poll.everyMs + WATCH_MS.min, signal)
    if (next === undefined) return
    if ([...next.sizes].every((size) => poll.sizes.has(size))) empty += 1
    else [empty, busy] = [0, busy + 1]
  }
}
