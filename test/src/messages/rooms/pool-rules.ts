// The rules for pools with threads of their own. Their jobs are judged with all messages, in `message-rules.ts`.
import { NEVER, nameOf, type Rules } from './history.ts'

export const POOL_RULES: Rules = {
  /** A pool's threads come after the workers, start with its first job, and run no other actor. */
  *'own-threads'(history) {
    const { workers, roles } = history.plan
    if (workers === 0) return
    for (const life of history.lives) {
      const { role, worker, born } = life
      const isShared = history.lives.some((it) => it.worker === worker && it.role !== role)
      if (role.type === 'pool' ? worker <= workers || isShared : worker > workers)
        yield `${nameOf(life)} runs on thread ${worker}`
      const hasJob = history.stories.some(
        ({ posting }) => posting.to === role.id && posting.index < born,
      )
      if (role.type === 'pool' && !hasJob) yield `${nameOf(life)} has started before any job`
    }
    for (const role of roles) {
      const { size } = new Set(
        history.lives.filter((it) => it.role === role).map((it) => it.worker),
      )
      if (size > (role.threads ?? NEVER)) yield `${role.id} has used ${size} threads`
    }
  },
}

export const POOLS_DUE: Rules = {
  /** The threads of a pool with an `idleTimeout` end, and their members get the hook `stop`. */
  *'threads-end'(history) {
    if (history.plan.workers === 0) return
    for (const life of history.lives)
      if (life.role.type === 'pool' && life.role.idleMs !== undefined && life.over === NEVER)
        yield `the thread of ${nameOf(life)} is idle, and stays`
  },
}
