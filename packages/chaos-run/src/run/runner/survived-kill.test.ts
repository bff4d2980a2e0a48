// What holds the connections after a kill, judged in a time that the test moves.
import t from 'tap'
import type { ConnectionState } from '../../tap/tapped-socket.ts'
import { expectKilled } from './survived-kill.ts'

const STEP_MS = 100

/** Times since the kill. */
interface Client {
  /** From then on it sends requests. */
  readonly speaksAtMs: number
  /** From then on it commits new input. */
  readonly worksAtMs: number
}

async function judged({ speaksAtMs, worksAtMs }: Client): Promise<[string, atMs: number]> {
  let verdict = 'nothing'
  const connection: ConnectionState = { requests: 7 }
  const world = { nowMs: 0, giveUp: () => (verdict = 'survived') }
  const fetched = new Map<bigint, number>()
  const history = {
    counts: { commits: 0 },
    sends: { all: [], counts: { sent: 0 } },
    reads: [{ firstFetchTimes: () => fetched, commitOf: () => true }],
    events: [],
    hasUnkilledClient: false,
  }
  const until = async (condition: () => boolean, ms: number): Promise<boolean> => {
    for (const endMs = world.nowMs + ms; world.nowMs < endMs && !condition();) {
      world.nowMs += STEP_MS
      if (world.nowMs >= speaksAtMs) connection.requests++
      if (world.nowMs >= worksAtMs) fetched.set(BigInt(history.counts.commits++), world.nowMs)
    }
    return condition()
  }
  const kill = { connections: [connection], hitEngineClient: false, isAlone: () => true }
  await expectKilled({ world, waits: { until, isOver: false }, history } as never, kill)
  return [history.hasUnkilledClient ? 'perhaps a sidecar' : verdict, world.nowMs]
}

const NEVER = Number.POSITIVE_INFINITY

for (const [name, speaksAtMs, worksAtMs, expected] of [
  ['an application that works on', 100, 200, ['survived', 10_000]],
  ['an application that gets no CPU time at first', 2500, 3000, ['survived', 10_000]],
  ['a sidecar that fetches', 100, NEVER, ['perhaps a sidecar', 1100]],
  ['a sidecar that only sends heartbeats', 3000, NEVER, ['perhaps a sidecar', 4000]],
  ['a client that stays silent', NEVER, NEVER, ['perhaps a sidecar', 10_000]],
] as const)
  t.test(name, async (t) => t.strictSame(await judged({ speaksAtMs, worksAtMs }), expected))
