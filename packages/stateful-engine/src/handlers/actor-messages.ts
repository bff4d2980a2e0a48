// What the handler of an entity or a processor has sent to plain actors. These messages are not stored, so each leaves
// at most once: after the commit, on the thread that has run the handler.
import type { HeldMessages } from '@actorlog/runtime/actors'
import type { Task } from '../engine/program/program.ts'

/** For an attempt that has succeeded. If the commit is known to have failed, the handler runs again, and sends anew. */
export function sendAfterCommit(task: Pick<Task, 'afterCommit'>, held: HeldMessages): void {
  if (held.count === 0) return
  task.afterCommit((outcome) =>
    outcome === 'committed' ? held.send() : held.drop('commit-unknown'),
  )
}
