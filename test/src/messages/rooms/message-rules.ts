// The rules for every message of a program about rooms, whatever its receiver is.
import type { EntryOf } from '../history.ts'
import { mayBeCounted } from './broadcast-rules.ts'
import { isOrderly, NEVER, type RoomsHistory, type Rules, type Story } from './history.ts'
import { SETS } from './plan.ts'
import { missingCopiesOf } from './subscriptions.ts'

/** After so many failed starts in a row, an actor by key refuses its waiting messages. */
const FAILED_STARTS_MAX = 5

export const MESSAGE_RULES: Rules = {
  /** Each ask gets its own result, and each handler its own copy of the arguments. */
  *'own-copy'(history) {
    for (const { id } of history.all('wrongValue')) yield `m${id} has got a value of another`
  },

  /** An actor takes each message once, and those of one thread in their order, also across its instances. */
  *'once-in-order'(history) {
    const latest = new Map<string, { story: Story; index: number }>()
    for (const story of history.stories) {
      const { name, posting, takes } = story
      const labels = takes.map(({ instance }) => history.life(instance).label)
      if (takes.length > (posting.how === 'publish' ? new Set(labels).size : 1))
        yield `${name} was taken by ${labels.join(', ')}`
      for (const [at, { index }] of takes.entries()) {
        const pair = `${posting.thread} ${labels[at]}`
        const before = latest.get(pair)
        if (before !== undefined && before.index > index)
          yield `${name} has overtaken ${before.story.name} at ${labels[at]}`
        latest.set(pair, { story, index })
      }
    }
  },

  /** What an error or a dead letter says of a message is true, and has a cause in the program. */
  *'true-outcome'(history) {
    for (const story of history.stories) {
      const { name, posting, settled, deadLetters } = story
      for (const { id = '', reason = '', outcome, index } of deadLetters) {
        const to = posting.how === 'publish' ? id : posting.to
        if (outcome !== 'unknown' && takeOf(history, story, to) !== undefined)
          yield `${name} ran at ${to}, but is a dead letter`
        if (!hasCause(history, story, to, reason, index))
          yield `${name} to '${to}' is a dead letter without cause: ${reason}`
      }
      if (posting.how !== 'publish' && deadLetters.length > (posting.how === 'tell' ? 1 : 0))
        yield `${name} is too many dead letters`
      if (settled === undefined || settled.code === 'ok') continue
      if (settled.outcome === 'not-written' && story.takes.length > 0)
        yield `${name} ran, but is 'not-written'`
      if (!hasCause(history, story, posting.to, settled.code, settled.index))
        yield `${name} to '${posting.to}' has failed without cause: ${settled.code}`
    }
  },

  /** What has ended with a thread, or with the close, is in the counts of their events. */
  *counted(history) {
    const tells = history.stories.filter((story) => story.isPosted && isOpenTell(story))
    // A thread counts a published message once for each thread that it is sent to.
    const copies = missingCopiesOf(history)
      .filter((copy) => mayBeCounted(history, copy))
      .map(({ story, label }) => `${story.name} to worker ${history.workerOf(label)}`)
    const lost = [...tells.map(({ name }) => name), ...new Set(copies)]
    const events = [...history.events('workerDied'), ...history.events('closeTimedOut')]
    const counted = events.reduce((sum, it) => sum + (it.unfinished ?? it.dropped ?? 0), 0)
    if (lost.length > counted) yield `${counted} messages are counted, but ${lost} are lost`
  },

  /** Only planned handlers fail, only planned threads die, and the close finishes. */
  *'no-event'(history) {
    for (const { id = '', handler = '', index } of history.events('actorFailed')) {
      // A thread that dies again as it restarts may have died of its import.
      const deaths = history
        .deathsOf(undefined)
        .filter((it) => history.isSameRound(it.index, index))
      if (deaths.length > 1 && (handler === 'import' || handler === 'start')) continue
      // So may a thread that dies before its first actor. The trial of that import ends in a later round.
      const hasDiedEmpty = history
        .all('death')
        .some(
          (it) => it.index < index && history.lives.every(({ thread }) => thread !== it.ofThread),
        )
      if (hasDiedEmpty && handler === 'import') continue
      const hasThrown = history.all('done').some((it) => it.hasThrown && `m${it.id}` === handler)
      const isOverrun = history.all('overrun').length > 0 && history.roleOf(id).type === 'pool'
      const isPlanned =
        handler === 'child' || (handler === 'start' && history.roleOf(id).failingStarts > 0)
      if (!hasThrown && !isOverrun && !isPlanned) yield `'${handler}' of ${id} has failed`
    }
    for (const { worker, reason, index } of history.events('workerDied'))
      if (!history.mayDie(worker, index)) yield `worker ${worker} has died: ${reason}`
    if (history.events('closeTimedOut').length > 0 && !history.mayDie(undefined, history.closing))
      yield 'the close has timed out'
  },
}

export const MESSAGES_DUE: Rules = {
  /** Each message runs to its end or is reported, and its sender learns of it. */
  *reported(history) {
    for (const story of history.stories) {
      const { name, posting, sender, settled, takes } = story
      if (history.mayLoseSender(story)) continue
      if (isOpenTell(story)) yield `${name} to ${posting.to} has not run, unreported`
      // The code of a worker may end with its thread.
      if (settled === undefined && (history.closing === NEVER || (sender?.worker ?? 0) === 0))
        yield `${name} to '${posting.to}' has not settled`
      for (const taken of takes)
        if (history.doneOf(taken) === undefined && history.life(taken.instance).over === NEVER)
          yield `${name} has not ended`
    }
  },

  /** Each thread that dies is reported, and a worker comes back. */
  *'threads-return'(history) {
    if (history.closing !== NEVER) return
    const [deaths, restarts] = [history.events('workerDied'), history.events('workerRestarted')]
    for (const death of history.all('death')) {
      const victim = history.victimOf(death)
      const isReported = deaths.some(
        ({ worker, index }) => worker === (victim ?? worker) && index > death.index,
      )
      // A kill may meet a thread that is dead already, and a pool's thread may have been about to end.
      const isSure = death.worker === undefined && (victim ?? NEVER) <= history.plan.workers
      if (isSure && !isReported) yield `the death at ${death.index} is not reported`
    }
    for (const { worker = 0, index } of deaths) {
      const isBack = restarts.some((restart) => restart.worker === worker && restart.index > index)
      if (!isBack && worker <= history.plan.workers) yield `worker ${worker} has not restarted`
    }
  },
}

function isOpenTell({ posting, takes, deadLetters, settled }: Story): boolean {
  const isAccepted = (settled?.code ?? 'ok') === 'ok'
  return posting.how === 'tell' && isAccepted && takes.length + deadLetters.length === 0
}

/** `to` is a label, the id of a subscriber's role, or the key of a set. */
function takeOf(history: RoomsHistory, story: Story, to: string): EntryOf<'taken'> | undefined {
  if (story.posting.how !== 'publish') return story.takes[0]
  // Two spawns of a child have the same id, so its dead letter may be about the other.
  return story.takes.find(({ instance }) => history.life(instance).label === to)
}

/** Whether the program has done what an error's code or the reason of a dead letter tells of. */
function hasCause(
  history: RoomsHistory,
  story: Story,
  to: string,
  code: string,
  reported: number,
): boolean {
  const { posting, takes } = story
  if (code === 'ACTOR_SYSTEM_CLOSED') return posting.index > history.closing
  if (SETS.includes(to)) return code === 'worker-died' && history.mayDie(undefined, reported)
  const role = history.roleOf(to)
  const mayDie = history.mayLoseThread(to, reported)
  switch (code) {
    case 'full':
    case 'ACTOR_OVERLOADED':
      return role.overflow === 'reject'
    case 'ACTOR_FAILED':
      return takes.some((it) => history.doneOf(it)?.hasThrown) || cannotStart(history, to, reported)
    case 'ACTOR_HANDLER_TIMEOUT':
      // A virtual thread that blocks may hold up the others.
      return history.all('overrun').some(({ index }) => history.isSameRound(index, reported))
    case 'worker-died':
      return mayDie
    case 'ACTOR_DEAD':
      return mayDie || mayBeStopped(history, story, to, reported)
    case 'stopped':
      return mayBeStopped(history, story, to, reported)
    default:
      return false
  }
}

function mayBeStopped(history: RoomsHistory, story: Story, to: string, reported: number): boolean {
  const { posting, takes, sender } = story
  const role = history.roleOf(to)
  const isInterrupted = takes.some((taken) => {
    const life = history.life(taken.instance)
    return life.role === role && life.over !== NEVER && history.isSameRound(life.over, reported)
  })
  // The close has no order for the messages that hooks send, but it finishes those of the main program.
  if (isInterrupted || (reported > history.closing && sender !== undefined)) return true
  if (role.type === 'pool') return false
  const ends = history.lives.filter(
    (life) => life.role === role && history.restAfter(life.over) === history.restAfter(reported),
  )
  if (posting.how === 'publish')
    return role.type === 'child' || ends.length > 0 || history.wasOrdered(to, reported)
  // An actor whose thread dies in the middle of its stop starts again.
  const isUndone = history.ordersTo(to, reported).length > 0 && history.mayLoseThread(to, reported)
  if (role.type !== 'keyed')
    return isUndone || history.runningAt(to, history.restAfter(reported)) === undefined
  const hadChildren = ends.some((life) => isOrderly(life) && history.childrenOf(life).length > 0)
  const mayHoldUpChild = posting.how === 'ask' && hadChildren
  return mayHoldUpChild || cannotStart(history, to, reported)
}

function cannotStart(history: RoomsHistory, label: string, reported: number): boolean {
  const { type, supervise } = history.roleOf(label)
  const failed = history.livesOf(label).filter(({ startFailed }) => startFailed < reported)
  const isHopeless = failed.length >= (supervise === 'stop' ? 1 : FAILED_STARTS_MAX)
  return (
    type === 'keyed' &&
    isHopeless &&
    failed.some(({ startFailed }) => history.isSameRound(startFailed, reported))
  )
}
