// The actor of one partition of a program. It gives the task a thread, and a new start after any failure. The task
// runs outside its handlers, so that it can be stopped at any time.
import { type ActorDefinition, actor, threadOf } from '@actorlog/runtime/actors'
import { isExpiredId } from '../../cluster/recovery.ts'
import { MAIN } from '../../cluster/socket-relay.ts'
import type { Program } from '../program/program.ts'
import { runTask } from '../task/partition-task.ts'
import { TaskStop } from '../task/task-stop.ts'

/** What `system.run` takes. Worker threads find it among the exports of its module, as they find any actor. */
export interface RunnableDefinition extends ActorDefinition<unknown, number> {
  /** What the system runs for each partition. @internal */
  readonly program: Program
}

/** What a member tells the actor of a partition. */
export interface PartitionMessages {
  drain(timeoutMs: number): void
}

/** The service of the main thread that learns which partitions of a program have nothing left to finish. */
export function drainedService({ name }: Program): string {
  return `drained ${name}`
}

interface Running {
  readonly stop: TaskStop
  readonly ended: Promise<void>
  failure?: { readonly error: unknown }
}

/** The definition of a program's actors. Their input is the partition's number. */
export function partitionActor(
  name: string,
  module: string | URL | undefined,
  program: Program,
): RunnableDefinition {
  // The actors whose last instance has failed because its transactional id had expired.
  const expired = new Set<string>()
  const definition = actor(name, {
    ...(module === undefined ? {} : { module }),
    supervise: { backoff: '50ms', maxBackoff: '5s', resetAfter: '5s' },
    state(partition: number, context): Running {
      const thread = threadOf(context)
      const stop = new TaskStop(() => thread.notify(MAIN, drainedService(program), partition))
      const ended = runTask({
        thread,
        program,
        partition,
        renewsId: expired.delete(context.id),
        stop,
        killed: context.signal,
      }).catch((error: unknown) => {
        // The next owner continues from what is committed.
        if (stop.hasBegun || context.signal.aborted) return
        if (isExpiredId(error)) expired.add(context.id)
        running.failure = { error }
        context.after(0, 'process')
      })
      const running: Running = { stop, ended }
      return running
    },
    on: {
      process({ failure, stop }) {
        // A new task would take the partition over only to give it up.
        if (!stop.hasBegun) throw failure?.error
      },
      drain({ stop, ended }, timeoutMs: number) {
        stop.drain(timeoutMs)
        void ended.then(() => stop.drained())
      },
    },
    stop({ stop, ended }) {
      stop.end()
      return ended
    },
  })
  return { ...definition, program }
}
