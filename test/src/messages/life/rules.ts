// The rules for the programs about life. Each yields the violations that it finds.
import type { Entry } from '../account.ts'
import type { EntryOf } from '../history.ts'
import type { Verdict, VirtualFacts } from '../subject.ts'
import { LifeHistory } from './history.ts'
import { BACKLOG } from './last-work.ts'
import { countOf, type LifePlan, type OpenWork, type Task } from './plan.ts'

type Rule = (history: LifeHistory, virtual: VirtualFacts | undefined) => Iterable<string>

const FLOODS: readonly Task['type'][] = [
  'stashUntilTimer',
  'stashUntilTold',
  'stashUntilRestart',
  'deferredTells',
]
/** The work that does not use up the timeout of `close`. */
const FINITE_WORK: readonly (OpenWork | undefined)[] = [
  undefined,
  'slowHandler',
  'interval',
  'stash',
  'deferredReply',
  'restart',
]
/** The handlers that `close` waits for until its timeout. */
const ENDLESS_MESSAGES = ['hang', 'deferPromise', 'endlessItems']
/** A wait that is shorter than this deserves no warning, and lets no promise pass. */
const SHORT_MS = 900
/** What `close` may take beyond its timeouts, for blocked threads and for services. */
const CLOSE_EXTRA_MS = 4000
/** Without a timeout: the messages, the turns of two definitions, the hooks that still run, and a blocked thread. */
const DEFAULT_STEPS_MAX = 5

const RULES: Readonly<Record<string, Rule>> = {
  /** A sender that awaits its tells loses none to a bound. */
  *'awaited-tells'(history) {
    yield* wrongResults(history, ({ type }) => FLOODS.includes(type))
    const lost = history.events('deadLetter').filter(({ reason }) => reason === 'full')
    if (lost.length > 0)
      yield `${lost.length} tells are dead letters, first '${lost[0]?.message}' to ${lost[0]?.id}`
  },

  /** Streams, deferred answers, timers, outages and restarts lose, double and reorder nothing. */
  'task-result': (history) => wrongResults(history, ({ type }) => !FLOODS.includes(type)),

  /** A full stash slows its senders down. */
  *'stash-bound'(history) {
    for (const { id, tasks, capacity, stashCapacity } of history.plan.roles) {
      for (const { name, type, count } of tasks) {
        if (type !== 'stashUntilTimer' && type !== 'stashUntilTold') continue
        const began = history.all('taskBegan').find(({ task }) => task === name)
        const first = (step: 'allTold' | 'unstashed'): Entry | undefined =>
          history.all(step).find(({ actor, index }) => actor === id && index > (began?.index ?? 0))
        const [told, unstashed] = [first('allTold'), first('unstashed')]
        if (
          !began ||
          !told ||
          told.at - began.at > SHORT_MS ||
          count <= 2 * (capacity + stashCapacity)
        )
          continue
        if (unstashed === undefined || told.index < unstashed.index)
          yield `${name}: ${count} tells have resolved at a stash of ${stashCapacity}`
      }
    }
  },

  /** Each instance that has started gets its hook `stop` once, unless its thread has died or is blocked. */
  *'stop-once'(history, virtual) {
    for (const instance of history.all('instance')) {
      const calls = history.all('stopBegan').filter((entry) => entry.instance === instance.index)
      if (calls.length > 1) yield `the hook of ${instance.actor} has run ${calls.length} times`
    }
    for (const instance of dueHooks(history, virtual))
      if (history.timesOf('stopBegan', instance) === 0)
        yield `the hook of ${instance.actor} has not run, beside ${openWorkOf(history)}`
  },

  /** A hook has the time to finish, and what it sends to the store is handled once. */
  *'stop-finishes'(history, virtual) {
    const isStoreBlocked = isBlocked(history, history.plan.storeWorker, virtual)
    for (const instance of dueHooks(history, virtual)) {
      const { hook } = history.roleOf(instance.actor)
      const sends = hook === 'tell' || hook === 'ask'
      if (
        history.timesOf('stopBegan', instance) === 0 ||
        hook === 'hang' ||
        (sends && isStoreBlocked)
      )
        continue
      if (history.timesOf('stopEnded', instance) === 0)
        yield `the hook of ${instance.actor} has not finished, beside ${openWorkOf(history)}`
      else if (sends && history.timesOf('saved', instance) !== 1)
        yield `the ${hook} of the hook of ${instance.actor} was not handled once, beside ${openWorkOf(history)}`
    }
  },

  /** `close` waits for the work that can finish, and takes no longer than its timeouts allow. */
  *'close-time'(history, virtual) {
    const { roles, closeTimeoutMs, isTimeoutGiven, backlog } = history.plan
    const tookMs = history.phase('closed').at - history.phase('closing').at
    const isAnyBlocked = history.all('blocked').length > 0
    const allowedMs =
      (isTimeoutGiven ? 2 : DEFAULT_STEPS_MAX) * closeTimeoutMs +
      (backlog === undefined ? 0 : BACKLOG.count * BACKLOG.ms) +
      (closeTimeoutMs > 0 || isAnyBlocked ? CLOSE_EXTRA_MS : 500)
    if (virtual !== undefined && !isHeldUp(history, virtual) && tookMs > allowedMs)
      yield `a close with a timeout of ${closeTimeoutMs} ms has taken ${Math.round(tookMs)} ms`
    if (closeTimeoutMs === 0 || isAnyBlocked || roles.some(({ openWork }) => openWork === 'outage'))
      return
    for (const { message, actor } of unfinishedOf(history)) {
      if (message === 'finish') yield `a message to ${actor} had the time to run, but did not`
      // Node's timers may fire a little early.
      if (ENDLESS_MESSAGES.includes(message) && tookMs < 0.9 * closeTimeoutMs)
        yield `the close has not waited for '${message}' of ${actor}`
    }
    const canFinish = roles.every(
      ({ openWork, hook }) => FINITE_WORK.includes(openWork) && hook !== 'hang',
    )
    if (canFinish && history.events('closeTimedOut').length > 0)
      yield `the close has timed out, beside ${openWorkOf(history)}`
  },

  /** A close without a timeout finishes the messages that were accepted before it. */
  *'close-finishes'(history, virtual) {
    const { length } = history.all('worked')
    const isAnyBlocked = history.all('blocked').length > 0 || isHeldUp(history, virtual)
    if (history.plan.backlog !== undefined && !isAnyBlocked && length !== BACKLOG.count)
      yield `${length} of ${BACKLOG.count} accepted messages were handled`
  },

  /** The news of a stop or a restart comes behind the actor's tells. */
  *'news-order'(history) {
    const { count, end } = history.plan.lastTells
    const counts = history.all('counted').map((entry) => entry.count)
    if (counts[0] !== count)
      yield `at the news of a ${end}, ${counts[0]} of ${count} tells had come`
  },

  /** What the close ends is counted or a dead letter, and its caller learns of it. */
  *'close-reports'(history) {
    const timeouts = history.events('closeTimedOut')
    if (timeouts.length > 1) yield `${timeouts.length} events closeTimedOut`
    let unreported = 0
    for (const { index, actor, message, isAsk, thread } of unfinishedOf(history)) {
      const code = history.all('settled').find(({ id }) => id === index)?.code
      const isRefused = code === 'ACTOR_SYSTEM_CLOSED' || code === 'ACTOR_DEAD'
      // The code of a worker may end with its thread.
      const isRight = isRefused || (code === undefined ? thread !== 0 : code === 'ok' && !isAsk)
      if (!isRight)
        yield `the ${isAsk ? 'ask' : 'tell'} '${message}' to ${actor} has ended with ${code}`
      // With a timeout of 0, an actor may stop before the asker's thread ends. That error is then the ask's report.
      const isCutOffAsk = ENDLESS_MESSAGES.includes(message) && code !== 'ACTOR_DEAD'
      if (isAsk ? isCutOffAsk : code === 'ok') unreported++
    }
    unreported -= (timeouts[0]?.dropped ?? 0) + history.events('deadLetter').length
    if (unreported > 0)
      yield `${unreported} messages are lost, unreported, beside ${openWorkOf(history)}`
  },

  /** A watcher that has asked hears of each new instance once, after its start. No watcher hears of a stop. */
  *restarts(history) {
    for (const { label, due, heard } of history.watches) {
      if (heard.length !== due.length)
        yield `the watcher ${label} has heard of ${heard.length} restarts, not ${due.length}`
      else if (heard.some(({ index }, at) => index < (due[at]?.index ?? 0)))
        yield `the watcher ${label} has heard of a restart before the start`
    }
    for (const { watcher, actor } of history.all('heardStop'))
      yield `${watcher} has heard that ${actor} has stopped`
  },

  /** A thread dies only as planned, and its event counts the messages between its actors. */
  *'local-death'(history, virtual) {
    const counts = history.events('workerDied').map(({ unfinished = 0 }) => unfinished)
    const { death } = history.plan
    const [count = 0] = counts
    if (counts.length !== (death ? 1 : 0)) yield `${counts.length} threads have died`
    // In real time, the end of an earlier message may still be on its way.
    else if (death && (virtual ? count !== death.tells : count < death.tells))
      yield `${death.tells} local tells were unfinished, but the event says ${count}`
  },

  /** Only the planned handlers fail before the close, and only a long wait gets a warning. */
  *'no-warning'(history, virtual) {
    for (const { event, index } of history.all('event')) {
      const isPlanned = ['fail', 'leave', 'stop', 'watch', 'open'].includes(event.handler ?? '')
      if (event.type === 'actorFailed' && !isPlanned && index < history.phase('closing').index)
        yield `'${event.handler}' of ${event.id} has failed`
    }
    const mayWaitLong = history.plan.roles.some(
      ({ tasks, openWork }) => openWork === 'fullStash' || tasks.some(({ ms }) => ms > SHORT_MS),
    )
    // The programs catch no refusal of a full stash, and the first such error is worth a warning.
    // A failure just before the close may have begun a hook that hangs.
    const mayHang = history.plan.roles.some(
      ({ id, hook }) =>
        hook === 'hang' && history.events('actorFailed').some((event) => event.id === id),
    )
    const isPlanned = (text: string): boolean =>
      /has no room for/.test(text) || (mayHang && /has not waited for \d+ of the hooks/.test(text))
    if (!mayWaitLong) yield* virtual?.warnings.filter((text) => !isPlanned(text)) ?? []
  },
}

export function judgeLife(
  plan: LifePlan,
  entries: readonly Entry[],
  virtual: VirtualFacts | undefined,
): Verdict {
  const history = new LifeHistory(plan, entries)
  const violations = Object.entries(RULES).flatMap(([rule, find]) =>
    [...find(history, virtual)].map((text) => ({ rule, text })),
  )
  const results = new Map(history.all('taskEnded').map(({ task, result }) => [task, result]))
  const end = (history.all('death')[0] ?? history.phase('idle')).index
  for (const { id } of plan.roles) {
    const instances = history
      .all('instance')
      .filter(({ actor, index }) => actor === id && index < end)
    results.set(`the instances of ${id}`, `${instances.length}`)
  }
  return { violations, results }
}

function* wrongResults(history: LifeHistory, counts: (task: Task) => boolean): Iterable<string> {
  for (const role of history.plan.roles) {
    for (const task of role.tasks.filter(counts)) {
      const right = task.clients.map(() => `0..${countOf(role, task) - 1}`).join(' | ')
      const result = history.all('taskEnded').find((entry) => entry.task === task.name)?.result
      if (result !== right) yield `${task.name} ${task.type} gave '${result}', not '${right}'`
    }
  }
}

/** The instances whose hook `stop` must have run. */
function dueHooks(history: LifeHistory, virtual: VirtualFacts | undefined): EntryOf<'instance'>[] {
  const idle = history.phase('idle').index
  return history.all('instance').filter((instance) => {
    if (!instance.hasHook) return false
    const next = history
      .all('instance')
      .find(({ actor, index }) => actor === instance.actor && index > instance.index)
    if (next?.thread === instance.thread && next.index < idle) return true
    return (
      history.plan.closeTimeoutMs > 0 &&
      !history.hasDied(instance) &&
      !isBlocked(history, instance.worker, virtual)
    )
  })
}

function isBlocked(
  history: LifeHistory,
  worker: number,
  virtual: VirtualFacts | undefined,
): boolean {
  return (
    history.all('blocked').some((entry) => entry.worker === worker) || isHeldUp(history, virtual)
  )
}

/** A virtual thread that was interrupted by a thread that then blocks cannot go on before that thread does. */
function isHeldUp(history: LifeHistory, virtual: VirtualFacts | undefined): boolean {
  const closingAt = history.phase('closing').at
  return (virtual?.pauses ?? []).some(
    ({ isPreempted, from, to }) => isPreempted && to - Math.max(from, closingAt) > 100,
  )
}

function unfinishedOf(history: LifeHistory): EntryOf<'leftOpen'>[] {
  return history
    .all('leftOpen')
    .filter(({ index }) => !history.all('ended').some(({ id }) => id === index))
}

function openWorkOf({ plan }: LifeHistory): string {
  return `[${plan.roles.flatMap(({ openWork }) => openWork ?? []).join(', ')}]`
}
