// The actor of one partition of a program. It gives the task a thread, and a new start after any failure. The task
// runs outside its handlers, so that it can be stopped at any time.
import { type ActorDefinition, actor, threadOf } from '@actorlog/runtime/actors'
import { isExpiredId } from '../../cluster/recovery.ts'
import { MAIN } from '../../cluster/socket-relay.ts'
import type { Program } from '../program/program.ts'
import { RunningTask } from '../task/running-task.ts'
import { SETTLED_MS, ThreadTasks } from './thread-tasks.ts'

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
  readonly task: RunningTask
  readonly partition: number
  /** Never rejects. */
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
    services: program.services ?? [],
    supervise: { backoff: '50ms', maxBackoff: '5s', resetAfter: SETTLED_MS },
    interceptors: program.interceptors ?? [],
    state(partition: number, context): Running {
      const thread = threadOf(context)
      const renewsId = expired.delete(context.id)
      const task = new RunningTask({ thread, program, partition, renewsId, killed: context.signal })
      const tasks = ThreadTasks.of(thread, program)
      tasks.started(partition, task)
      const ended = task.ended.catch((error: unknown) => {
        // The next owner continues from what is committed.
        if (task.isStopping || context.signal.aborted) return
        if (isExpiredId(error)) expired.add(context.id)
        running.failure = { error }
        tasks.failed(partition, task, error)
        context.after(0, 'process')
      })
      void ended.then(() => tasks.ended(partition, task))
      const running: Running = { task, partition, ended }
      return running
    },
    on: {
      process({ failure, task }) {
        // A new task would take the partition over only to give it up.
        if (!task.isStopping) throw failure?.error
      },
      drain({ task, partition }, timeoutMs: number) {
        const thread = threadOf(this)
        task.stop(timeoutMs)
        void task.drained.then(() => thread.notify(MAIN, drainedService(program), partition))
      },
    },
    stop({ task, ended }) {
      task.end()
      return ended
    },
  })
  return { ...definition, topicNames: program.inputs, program, isPartition: true }
}
