// Stories of one task: what happens, and what the machine decides.
import t from 'tap'
import type { CommitEffect, CommitEvent, Work } from './commit-events.ts'
import { CommitMachine, type CommitOptions } from './commit-machine.ts'

const IDLE: Work = {
  hasChanges: false,
  isFull: false,
  offsets: [0n],
  hasBacklog: false,
  isBehind: false,
  isRunning: false,
  isWaiting: false,
  mustSave: false,
  pace: { latencyMs: 0, usualMs: 0, timeoutMs: 10_000 },
}
const stepped = (hasMore = false): CommitEvent => ({ type: 'stepped', hasMore, tookMs: 0 })
const EVENTS: Record<string, CommitEvent> = {
  started: { type: 'started', owesOffsets: false },
  'started behind': { type: 'started', owesOffsets: true },
  woken: { type: 'woken' },
  stepped: stepped(),
  'stepped more': stepped(true),
  committed: { type: 'committed', hasStoredReplies: false },
  'committed copies': { type: 'committed', hasStoredReplies: true },
  refused: { type: 'refused', outcome: 'not-written', error: 'refused', isFenced: false },
  'in doubt': { type: 'refused', outcome: 'unknown', error: 'in doubt', isFenced: false },
  fenced: { type: 'refused', outcome: 'not-written', error: 'fenced', isFenced: true },
  failed: { type: 'failed', error: 'failed' },
  stop: { type: 'stop', timeoutMs: 7000 },
  end: { type: 'end' },
  killed: { type: 'killed', error: 'killed' },
}

type Line = [at: number, event: string, decided: string, work?: Partial<Work>]

function inWords(effect: CommitEffect): string {
  const { type, ...fields } = effect
  const words = Object.entries(fields).flatMap(([name, value]) => {
    if (typeof value === 'boolean') return value ? name : []
    return value === undefined ? [] : `${Object(value).error ?? value}`
  })
  return [type, ...words].join(' ')
}

/** The offsets stay as the last line has given them; the rest of `work` is for its line. */
function story(name: string, options: Partial<CommitOptions>, lines: Line[]): void {
  t.test(name, async (t) => {
    const machine = new CommitMachine({ renewsId: false, ...options })
    let { offsets } = IDLE
    const seen = lines.map(([at, event, , work]) => {
      offsets = work?.offsets ?? offsets
      const effects = machine.decide(
        EVENTS[event] as CommitEvent,
        { ...IDLE, offsets, ...work },
        at,
      )
      return `${at} ${event} → ${machine.state}: ${effects.map(inWords).join(', ')}`
    })
    t.strictSame(
      seen,
      lines.map(([at, event, decided]) => `${at} ${event} → ${decided}`),
    )
  })
}

const ENTITY = { offsetIntervalMs: 1000 }
const WRITING: Line[] = [
  [0, 'started', 'running: step'],
  [0, 'stepped', 'running: write withOffsets', { offsets: [1n] }],
]
const COMMITTED: Line[] = [
  ...WRITING,
  [5, 'committed', 'running: reply committed, step'],
  [5, 'stepped', 'running: wake 5000'],
]

story('a lone record is committed at once, and saved and trimmed later', {}, [
  ...COMMITTED,
  [5005, 'woken', 'running: step'],
  [5005, 'stepped', 'running: save, trim 0 1'],
  [9000, 'woken', 'running: step'],
  [9000, 'stepped', 'running: '],
])

story('what is done during a commit shares the next', {}, [
  ...WRITING,
  [1, 'woken', 'running: step'],
  [1, 'woken', 'running: '],
  [1, 'stepped', 'running: step', { offsets: [2n] }],
  [2, 'stepped more', 'running: ', { offsets: [9n], isFull: true }],
  [5, 'committed', 'running: reply committed, step'],
  [5, 'stepped more', 'running: wake 5000, write withOffsets, step yields', { isFull: true }],
])

story('a slow commit gets the thread for itself', {}, [
  ...WRITING,
  [501, 'woken', 'running: '],
  [900, 'committed', 'running: reply committed, step'],
])

story('a backlog is committed in intervals', { backlogCommitMs: 100 }, [
  ...COMMITTED,
  [50, 'woken', 'running: step'],
  [60, 'stepped more', 'running: step yields', { offsets: [5n] }],
  [100, 'stepped more', 'running: wake 4905, write withOffsets, step yields', { offsets: [9n] }],
])

story('the group gets its offsets within the interval, and the trim stays behind them', ENTITY, [
  ...COMMITTED,
  [10, 'woken', 'running: step'],
  [10, 'stepped', 'running: wake 4995, write', { offsets: [2n] }],
  [12, 'committed copies', 'running: reply committed, step'],
  [12, 'stepped', 'running: wake 4993, wake 993'],
  [6000, 'woken', 'running: step'],
  [6000, 'stepped', 'running: save, trim 0 1, write withOffsets'],
])

story('a next owner makes up for the offsets', ENTITY, [
  [0, 'started behind', 'running: step'],
  [0, 'stepped', 'running: write withOffsets'],
])

story('an id that has expired before is kept in use while a handler waits', { renewsId: true }, [
  ...COMMITTED,
  [100, 'woken', 'running: step'],
  [100, 'stepped', 'running: wake 4905, wake 405', { isWaiting: true }],
  [505, 'woken', 'running: step'],
  [505, 'stepped', 'running: wake 4500, write withOffsets', { isWaiting: true }],
])

story('a stop waits for the handlers, and for the other partitions', ENTITY, [
  ...COMMITTED,
  [10, 'stop', 'draining: drain, step'],
  [10, 'stepped', 'draining: wake 7000, wake 4995', { isRunning: true }],
  [20, 'woken', 'draining: step'],
  [
    20,
    'stepped',
    'drained: wake 6990, drained, wake 4985, write withOffsets',
    { hasChanges: true },
  ],
  [22, 'end', 'ending: end, step'],
  [22, 'stepped', 'closing: ', { hasChanges: true }],
  [
    25,
    'committed',
    'lastCommit: reply committed, write withOffsets, wake 1000',
    { hasChanges: true },
  ],
  [30, 'committed', 'ended: reply committed, save, finish'],
  [31, 'woken', 'ended: '],
])

story('a stop whose time is up says what it leaves', {}, [
  ...COMMITTED,
  [10, 'stop', 'draining: drain, step'],
  [7010, 'stepped', 'ended: save, warn running, finish', { isRunning: true }],
])

story('a stop gives up a commit of nothing but offsets', ENTITY, [
  [0, 'started behind', 'running: step'],
  [0, 'stepped', 'running: write withOffsets'],
  [900, 'end', 'ending: drain, end, step'],
  [900, 'stepped', 'closing: wake 1000'],
  [1900, 'woken', 'ended: finish'],
])

story('a failure waits for the commit under way, whose replies leave', {}, [
  ...WRITING,
  [1, 'failed', 'failing: '],
  [2, 'woken', 'failing: ', { hasChanges: true }],
  [5, 'committed', 'ended: reply committed, finish failed', { hasChanges: true }],
])

story('a commit that is refused is not reported', {}, [
  ...WRITING,
  [5, 'refused', 'ended: finish refused'],
])

story('one in doubt is, and in a stop it is warned of', {}, [
  ...WRITING,
  [1, 'stop', 'draining: drain, step'],
  [2, 'in doubt', 'failing: reply unknown'],
  [3, 'stepped', 'ended: warn uncommitted in doubt, finish in doubt'],
])

story('an owner that was fenced waits for a heartbeat before it is started again', {}, [
  ...WRITING,
  [5, 'fenced', 'failing: wake 1000'],
  [500, 'woken', 'failing: wake 505'],
  [1005, 'woken', 'ended: finish fenced'],
])

story('a kill warns at once, as the commit may never return', {}, [
  ...WRITING,
  [1, 'end', 'ending: drain, end, step'],
  [1, 'stepped', 'closing: '],
  [3000, 'killed', 'killed: warn uncommitted'],
  [9000, 'in doubt', 'ended: reply unknown, finish killed'],
])

const BEHIND = { hasChanges: true, isBehind: true, pace: { ...IDLE.pace, usualMs: 1000 } }

story('a slow commit of a processor waits briefly for its next fetch', { backlogCommitMs: 100 }, [
  [0, 'started', 'running: step'],
  [0, 'stepped', 'running: wake 100', BEHIND],
  [100, 'woken', 'running: step', BEHIND],
  [100, 'stepped', 'running: write withOffsets', BEHIND],
])

story('a commit that callers wait for does not wait for a fetch', {}, [
  [0, 'started', 'running: step'],
  [0, 'stepped', 'running: write withOffsets', BEHIND],
])
