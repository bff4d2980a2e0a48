// The rules for the instances of every actor, and those that only actors by key have.
import {
  isOrderly,
  type Life,
  mayBeCutShort,
  NEVER,
  nameOf,
  type RoomsHistory,
  type Rules,
} from './history.ts'
import { subscriptionsOf } from './subscriptions.ts'

/** Node's timers may fire a little early. */
const EARLY_MS = 1

export const INSTANCE_RULES: Rules = {
  /** An instance starts only after the hook `stop` of its predecessor, and takes no message outside its life. */
  *'one-instance'(history) {
    for (const life of history.lives) {
      const before = history.livesOf(life.label).findLast(({ born }) => born < life.born)
      if (before && !hasEndedBefore(history, before, life))
        yield `${nameOf(life)} has started beside ${nameOf(before)}`
      if (history.takesOf(life).some(({ index }) => index < life.ready || index > life.over))
        yield `${nameOf(life)} has taken a message before its start or after its end`
      if (history.all('ending').filter(({ instance }) => instance === life.born).length > 1)
        yield `the hook of ${nameOf(life)} has run twice`
      if (life.role.type === 'keyed' && life.worker !== history.workerOf(life.label))
        yield `${nameOf(life)} has moved to another thread`
    }
  },

  /** An instance ends only for the reason that its hook is given. */
  *'true-reason'(history) {
    for (const life of history.lives)
      if (life.reason !== undefined && !hasCause(history, life))
        yield `${nameOf(life)} has ended without cause: '${life.reason}'`
  },

  /** An actor by key stops for being idle only after its idle time, and with nothing left to do. */
  *'idle-stop'(history) {
    for (const life of history.lives) {
      if (life.reason !== 'idle' || life.role.type !== 'keyed') continue
      // A deferred answer ends with the thread of its asker, although its work goes on.
      const isAbandoned = ({ id }: { readonly id: number }): boolean =>
        history.stories.some((story) => story.posting.id === id && history.mayLoseSender(story))
      if (history.takesOf(life).some(isAbandoned)) continue
      const work = workOf(history, life, life.ending)
      if (work !== undefined) yield `${nameOf(life)} was called idle, but had ${work}`
      const own = history.entries.filter((it) => 'instance' in it && it.instance === life.born)
      const at = own.findIndex(({ type }) => type === 'ending')
      const idleMs = (own[at]?.at ?? 0) - (own[at - 1]?.at ?? 0)
      if (idleMs < (life.role.idleMs ?? NEVER) - EARLY_MS)
        yield `${nameOf(life)} has stopped after ${idleMs.toFixed(1)} ms without a message`
    }
  },

  /** `system.stop` resolves after the end of the instances that it has met, or that took the messages before it. */
  *'stop-resolves'(history) {
    for (const { order, index } of history.all('obeyed')) {
      const to = history.all('ordering').find((entry) => entry.index === order)?.to ?? ''
      if (index > history.closing || history.mayDie(undefined, index)) continue
      const earlier = history.stories
        .filter(({ posting, sender }) => !sender && posting.to === to && posting.index < order)
        .flatMap(({ takes }) => takes.map(({ instance }) => instance))
      for (const life of history.livesOf(to)) {
        const isMet = life.ready < order || earlier.includes(life.born)
        // The hook of an instance that ends at once waits for its descendants on other threads.
        if (!isOrderly(life) && history.childrenOf(life).length > 0) continue
        if (isMet && (isOrderly(life) ? Math.min(life.gone, life.lost) : life.over) > index)
          yield `the stop at ${order} has resolved before the end of ${nameOf(life)}`
      }
    }
  },

  /** The close runs the hooks of actors by key before those of spawned actors, and leaves no instance without. */
  *'close-order'(history) {
    const { lives, closing } = history
    if (history.mayDie(undefined, closing)) return
    const closed = lives.filter(({ reason }) => reason === 'closed')
    const spawned = closed.find(
      ({ role, label }) => role.type === 'spawned' && history.ordersTo(label, closing).length === 0,
    )
    for (const life of lives) {
      if (life.ready !== NEVER && life.over === NEVER) yield `${nameOf(life)} has got no hook`
      // One that a hook's message starts during the close has its hook at the end.
      const isEarly = life.born < closing || isStartedByMain(history, life)
      const isFirst = life.role.type === 'keyed' && isEarly && closed.includes(life)
      if (isFirst && spawned !== undefined && spawned.ending < life.gone)
        yield `the hook of ${nameOf(spawned)} has come before that of ${nameOf(life)}`
    }
  },
}

export const INSTANCES_DUE: Rules = {
  /** Each hook, each timer and each `system.stop` comes to its end. */
  *'hooks-end'(history) {
    if (history.closing !== NEVER) return
    for (const life of history.lives) {
      if (life.lost !== NEVER || life.startFailed !== NEVER) continue
      if (life.ready === NEVER || (life.ending !== NEVER && life.gone === NEVER))
        yield `a hook of ${nameOf(life)} has not ended`
      if (life.over === NEVER && openTimersOf(history, life) > 0)
        yield `a timer of ${nameOf(life)} has not fired`
    }
    for (const { to, isOwn, index } of history.all('ordering')) {
      const life = history.runningAt(to, index)
      if (life?.over === NEVER && (isOwn || !history.mayDie(undefined, index)))
        yield `${nameOf(life)} has not stopped at the order at ${index}`
    }
  },

  /** An actor by key with nothing to do stops, and one with subscriptions runs, also after its thread has died. */
  *'idle-ends'(history) {
    if (history.closing !== NEVER) return
    for (const { id, type, idleMs } of history.plan.roles) {
      if (type !== 'keyed') continue
      const life = history.runningAt(id, NEVER)
      const statuses = subscriptionsOf(history)
        .filter(({ label }) => label === id)
        .map((subscription) => subscription.statusAt(NEVER))
      if (life === undefined && statuses.includes('yes'))
        yield `the subscriber ${id} is not running`
      if (life === undefined || idleMs === undefined || statuses.includes('maybe')) continue
      if (workOf(history, life, NEVER) === undefined) yield `${nameOf(life)} is idle, and stays`
    }
  },
}

function isStartedByMain(history: RoomsHistory, life: Life): boolean {
  const [first] = history.takesOf(life)
  return history.stories.some(({ posting, sender }) => posting.id === first?.id && !sender)
}

/** What keeps an actor by key from being idle at a place of the account. */
function workOf(history: RoomsHistory, life: Life, index: number): string | undefined {
  const isSubscribed = subscriptionsOf(history).some(
    (it) => it.label === life.label && it.statusAt(index - 1) === 'yes',
  )
  if (isSubscribed) return 'a subscription'
  if (history.childrenOf(life).some((child) => history.runningAt(child, index) !== undefined))
    return 'a child'
  if (history.takesOf(life).some((taken) => !((history.doneOf(taken)?.index ?? NEVER) < index)))
    return 'an open answer'
  return openTimersOf(history, life) > 0 ? 'a timer' : undefined
}

function openTimersOf(history: RoomsHistory, { born }: Life): number {
  const count = (type: 'timerSet' | 'timerFired'): number =>
    history.all(type).filter(({ instance }) => instance === born).length
  return count('timerSet') - count('timerFired')
}

/** Whether a handler of an instance has thrown, or a child may have escalated. */
function mayHaveFailed(history: RoomsHistory, life: Life): boolean {
  if (history.all('done').some(({ instance, hasThrown }) => hasThrown && instance === life.born))
    return true
  return history.childrenOf(life).some((child) => {
    const { supervise, maxRestarts = NEVER } = history.roleOf(child)
    return failuresOf(history, child) > (supervise === 'escalate' ? 0 : maxRestarts)
  })
}

/** How often an actor has failed or lost its thread, at most. */
export function failuresOf(history: RoomsHistory, label: string): number {
  const since = history.spawnOf(label)?.index ?? 0
  const deaths = history
    .deathsOf(history.workerOf(label))
    .filter(({ index }) => history.restAfter(index) > since)
  return deaths.length + history.livesOf(label).filter((it) => mayHaveFailed(history, it)).length
}

function hasCause(history: RoomsHistory, life: Life): boolean {
  const { label, role, ending } = life
  const parent = history.parentOf(label)
  const hasParentEnded = parent !== undefined && history.isSameRound(parent.over, ending)
  switch (life.reason) {
    case 'idle':
      return role.idleMs !== undefined
    case 'closed':
      return ending > history.closing
    case 'stopped':
      if (role.type === 'pool') return role.idleMs !== undefined && history.plan.workers > 0
      return history.ordersTo(label, ending).length > 0 || hasParentEnded
    case 'failed':
      return (
        mayHaveFailed(history, life) || (role.type === 'pool' && history.mayDie(undefined, ending))
      )
    case 'parent-failed':
      return mayBeCutShort(life)
    case 'sibling-failed':
      return (
        parent !== undefined &&
        history
          .childrenOf(parent)
          .some((it) => restartsWith(history, it).includes(label) && failuresOf(history, it) > 0)
      )
    case 'killed':
      // A thread that restarts late in the close takes no part in it.
      if (ending > history.closing && history.mayDie(undefined, ending)) return true
      return parent !== undefined && mayBeCutShort(parent)
    default:
      return false
  }
}

/** The siblings that restart with a child, by the strategy of its parent. */
export function restartsWith(history: RoomsHistory, child: string): string[] {
  const parent = history.parentOf(child)
  if (parent === undefined || parent.role.strategy === 'one-for-one') return []
  const all = history.childrenOf(parent)
  const from = parent.role.strategy === 'rest-for-one' ? all.indexOf(child) : 0
  return all.slice(from).filter((sibling) => sibling !== child)
}

/**
 * A busy main thread may report the death of `before`'s thread only after `next` has started on the replacing thread.
 * `before` has then ended if its thread has been silent since that start.
 */
function hasEndedBefore(history: RoomsHistory, before: Life, next: Life): boolean {
  if (Math.min(before.gone, before.startFailed, before.lost) < next.born) return true
  const isReplaced = before.lost !== NEVER && before.worker === next.worker
  return isReplaced && history.entries.slice(next.born).every((it) => it.thread !== before.thread)
}
