// The rules for parents and children, which hold wherever a child runs.
import { isOrderly, type Life, NEVER, nameOf, type RoomsHistory, type Rules } from './history.ts'
import { failuresOf, restartsWith } from './instance-rules.ts'

export const TREE_RULES: Rules = {
  /** A child runs on the thread that its spawn names, and knows its parent. */
  *placed(history) {
    const { workers } = history.plan
    for (const born of history.all('born')) {
      const parent = history.parentOf(born.label)
      if (parent === undefined) continue
      const { worker = parent.worker } = history.roleOf(born.label)
      const isSpread = born.worker >= 1 && born.worker <= workers
      if (workers > 0 && (worker === 'spread' ? !isSpread : born.worker !== worker))
        yield `${born.label} runs on thread ${born.worker}, not on ${worker}`
      if (born.parent !== parent.role.id) yield `${born.label} has the parent ${born.parent}`
    }
  },

  /** The hook of a parent, its next instance and the news of its stop come after the end of its descendants. */
  *'children-first'(history) {
    for (const parent of history.lives) {
      if (parent.lost !== NEVER && history.isSameRound(parent.lost, parent.over)) continue
      const next = history.livesOf(parent.label).find(({ born }) => born > parent.born)
      const news = history.all('terminated').find(({ label }) => label === parent.label)
      const after = Math.min(parent.ending, next?.born ?? NEVER, news?.index ?? NEVER)
      if (after === NEVER) continue
      for (const life of descendantsOf(history, parent, after)) {
        const end = isOrderly(parent) && isOrderly(life) ? life.gone : life.ending
        if (life.ready !== NEVER && end > after)
          yield `${nameOf(life)} has outlived ${nameOf(parent)}, which has ended at ${after}`
      }
    }
  },

  /** An orderly stop ends the children one after the other, the latest first, each after the messages of its kin. */
  *'stop-order'(history) {
    for (const parent of history.lives.filter(isOrderly)) {
      if (history.mayDie(undefined, parent.ending)) continue
      const stopped = history
        .childrenOf(parent)
        .filter((child) => !history.wasOrdered(child, parent.ending))
        .flatMap((child) => history.livesOf(child).filter(isOrderly))
      for (const [at, life] of stopped.entries()) {
        const later = stopped.slice(at + 1)
        if (later.some(({ gone }) => gone > life.ending))
          yield `${nameOf(life)} has stopped before its later siblings`
        for (const { name, posting, sender, takes, deadLetters, settled } of history.stories) {
          if (posting.to !== life.label || takes.length > 0 || sender === undefined) continue
          if (!history.isSameRound(posting.index, life.ending)) continue
          const isKin = later.includes(sender) || (sender === parent && posting.index < life.ending)
          const isFull = deadLetters[0]?.reason === 'full' || settled?.code === 'ACTOR_OVERLOADED'
          if (isKin && !isFull)
            yield `${nameOf(life)} has stopped before ${name} of ${sender.label}`
        }
      }
    }
  },

  /** A child or a spawned actor starts again no more often than its supervision allows. A death counts too. */
  *'max-restarts'(history) {
    for (const label of supervisedOf(history)) {
      const { supervise, maxRestarts = NEVER } = history.roleOf(label)
      const ended = history.livesOf(label).slice(0, -1)
      const { length } = ended.filter(({ reason }) => reason !== 'sibling-failed')
      if (length > (supervise === 'restart' ? maxRestarts : 0))
        yield `${label} has restarted ${length} times`
      if (ended.some((life) => isOrderly(life) && !history.mayDie(life.worker, life.ending)))
        yield `${label} has started again after its stop`
    }
  },

  /** A failed child starts again only after the siblings of its parent's strategy have ended, the latest first. */
  *strategy(history) {
    for (const failed of history.lives) {
      const next = history.livesOf(failed.label).find(({ born }) => born > failed.born)
      if (next === undefined || (failed.reason ?? 'failed') !== 'failed') continue
      const siblings = restartsWith(history, failed.label)
        .filter((label) => !history.wasOrdered(label, next.born))
        .flatMap((label) => history.livesOf(label))
        .filter((life) => life.ready < lastSignOf(history, failed) && life.over > failed.born)
        .filter((life) => !history.mayDie(life.worker, next.born))
      for (const life of siblings)
        if (life.over > next.born && next.born < history.closing && !isOrderly(life))
          yield `${nameOf(next)} has started before the end of its sibling ${nameOf(life)}`
      // The siblings of two failures end in turns that may cross, and a hook waits for the actor's own children.
      const ended = siblings.filter(
        (life) =>
          life.reason === 'sibling-failed' &&
          history.isSameRound(life.ending, next.born) &&
          history.childrenOf(life).length === 0,
      )
      if (failureCountBeside(history, failed) > 1 || history.mayDie(undefined, next.born)) continue
      if (ended.some((life, at) => life.ending < (ended[at + 1]?.ending ?? 0)))
        yield `the siblings of ${nameOf(failed)} have not ended in the reverse order of their spawns`
    }
  },

  /** A watcher hears of a stop once, and only of one that is for good. */
  *'true-news'(history) {
    for (const { label, by, index } of history.all('terminated')) {
      if (!history.all('watching').some((watch) => watch.label === label && watch.by === by))
        yield `the end of ${label} is told twice, or to an actor that does not watch it`
      for (const life of history.livesOf(label)) {
        const end = isOrderly(life) ? Math.min(life.gone, life.lost) : life.over
        if (end > index && !history.mayDie(life.worker, index))
          yield `the end of ${nameOf(life)} is told too early`
      }
    }
  },
}

export const TREES_DUE: Rules = {
  /** No child outlives its parent. */
  *orphans(history) {
    for (const life of history.lives) {
      const parent = history.parentOf(life.label)
      if (history.closing === NEVER && life.over === NEVER && parent && parent.over !== NEVER)
        yield `${nameOf(life)} lives on without ${nameOf(parent)}`
    }
  },

  /** An actor runs unless it was stopped or has used up its restarts. Then its watcher hears, or its parent fails. */
  *supervised(history) {
    if (history.closing !== NEVER) return
    for (const label of supervisedOf(history)) {
      const parent = history.parentOf(label)
      if ((parent?.over ?? NEVER) !== NEVER || history.runningAt(label, NEVER)) continue
      const { supervise, maxRestarts = NEVER } = history.roleOf(label)
      const isOrdered = history.wasOrdered(label, NEVER)
      if (!isOrdered && failuresOf(history, label) <= (supervise === 'restart' ? maxRestarts : 0))
        yield `${label} is not running`
      else if (!isOrdered && parent !== undefined && supervise !== 'stop')
        yield `${label} has not escalated its failure`
      const isOwn = (entry: { readonly label: string }): boolean => entry.label === label
      if (history.all('watching').some(isOwn) && !history.all('terminated').some(isOwn))
        yield `the watcher of ${label} has not heard of its end`
    }
  },
}

/** The labels of the spawned actors and of all children. */
function supervisedOf(history: RoomsHistory): string[] {
  const spawned = history.plan.roles.filter(({ type }) => type === 'spawned').map(({ id }) => id)
  return [...spawned, ...history.lives.flatMap((life) => history.childrenOf(life))]
}

/** The instances below one. Nobody can wait for those on a thread that dies in this round, nor for their children. */
function descendantsOf(history: RoomsHistory, parent: Life, round: number): Life[] {
  return history
    .childrenOf(parent)
    .flatMap((child) => history.livesOf(child))
    .filter((life) => life.lost > round && !history.mayDie(life.worker, round))
    .flatMap((life) => [
      life,
      ...descendantsOf(history, life, round).filter(() => life.over < NEVER),
    ])
}

/** The last entry that an instance has made before it failed or died. */
function lastSignOf(history: RoomsHistory, life: Life): number {
  return history.takesOf(life).at(-1)?.index ?? life.born
}

/** How many instances of the same parent's children have failed in the round of this failure. */
function failureCountBeside(history: RoomsHistory, failed: Life): number {
  const parent = history.parentOf(failed.label)
  return history.lives.filter(
    ({ label, reason, ending }) =>
      reason === 'failed' &&
      history.parentOf(label) === parent &&
      history.isSameRound(ending, failed.ending),
  ).length
}
