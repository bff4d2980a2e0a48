// The rules about waiting. They need virtual time, in which a thread that can run does so at once.
import type { History, Story } from './history.ts'
import type { Violation } from './rules.ts'
import type { Pause } from './virtual-node/process.ts'

type Span = Pick<Pause, 'from' | 'to'>

/** Far more than the steps between two threads take. */
const WAIT_MS_MAX = 100
/** A thread that stays idle for this long after a job has begun elsewhere was not about to take another job. */
const IDLE_MS = 15

export function* timingViolationsOf(
  history: History,
  pauses: readonly Pause[],
): Iterable<Violation> {
  const preemptions = pauses.filter(({ isPreempted }) => isPreempted)
  const pausesOf = (thread: number): Span[] => pauses.filter((each) => each.thread === thread)
  for (const { message, sent, ended, wentOn, settled } of history.stories) {
    if (!message.isAsk || ended?.how !== 'returned' || !wentOn || settled?.code !== 'ok') continue
    const span = { from: wentOn.at, to: settled.at }
    if (longestGap(span, [...preemptions, ...pausesOf(sent.thread)]) > WAIT_MS_MAX)
      yield { rule: 'finished-result', text: `the result of m${message.id} has waited` }
  }
  if (!history.plan.isCalm) return
  const running = history.stories.flatMap(({ message, began, ended, target }) =>
    began && ended
      ? [{ from: began.at, to: ended.at, worker: began.worker, isJob: isJob({ message, target }) }]
      : [],
  )
  for (const story of history.stories.filter(isJob)) {
    const { message, sent, began } = story
    if (began === undefined) continue
    const members = history.all('started').filter(({ actor }) => actor.startsWith(`${message.to}#`))
    const isShared = running.some(
      (each) =>
        each.isJob && each.worker === began.worker && each.from < began.at && each.to > began.at,
    )
    for (const worker of new Set(members.map((each) => each.worker))) {
      const busy = running.filter((each) => each.worker === worker)
      // Arguments that are not in shared memory need their sender, and then the thread that has claimed them.
      const excuses =
        message.value.kind === 'number' ? [...preemptions, ...pausesOf(sent.thread)] : pauses
      // A member that has claimed such a job waits for its sender too, and takes no other meanwhile.
      const claims = history.stories.flatMap((other) => {
        if (other.message.to !== message.to || other.message.value.kind === 'number') return []
        if (other.began?.worker !== worker || !isJob(other)) return []
        const { at } = other.began
        return pausesOf(other.sent.thread).filter(({ from, to }) => to > other.sent.at && from < at)
      })
      if (
        longestGap({ from: sent.at, to: began.at }, [...busy, ...excuses, ...claims]) > WAIT_MS_MAX
      )
        yield {
          rule: 'idle-thread',
          text: `m${message.id} has waited while worker ${worker} was idle`,
        }
      if (!isShared || worker === began.worker || message.value.kind !== 'number') continue
      const around = { from: began.at - 1, to: began.at + IDLE_MS }
      const others = pauses.filter((each) => each.isPreempted || each.thread !== began.thread)
      if (![...busy, ...others].some(({ from, to }) => from <= around.to && to >= around.from))
        yield {
          rule: 'idle-thread',
          text: `m${message.id} has shared a thread while worker ${worker} was idle`,
        }
    }
  }
}

function isJob({ message, target }: Pick<Story, 'message' | 'target'>): boolean {
  return target.members > 0 && !message.isToChild
}

/** The longest part of `span` that none of `covers` touches. */
function longestGap(span: Span, covers: readonly Span[]): number {
  let longest = 0
  let from = span.from
  for (const cover of covers.toSorted((a, b) => a.from - b.from)) {
    longest = Math.max(longest, Math.min(cover.from, span.to) - from)
    from = Math.max(from, cover.to)
  }
  return Math.max(longest, span.to - from)
}
