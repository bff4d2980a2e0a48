// Tells `system.watch`, the process and the metrics what a turn has come to, once that is committed.

import type { ExtensionHost } from '@actorlog/entities/extension'
import { ActorError, unpackThrown } from '@actorlog/runtime/actors'
import { isKilledByTest, warn } from '@actorlog/stateful-engine/cluster'
import { redactedError } from '@actorlog/stateful-engine/messages'
import type { Turn } from './turn.ts'

/** `isAwaited`: a caller waits for the run's result, so `AwaitedFailures` has its failure. */
export function reportTurn(host: ExtensionHost, turn: Turn, isAwaited: boolean): void {
  const { task, kind } = host
  const { mistakes, unreceived, result, label, run } = turn.changes
  const { id, state } = run
  const failure = state.status === 'failed' && result && 'error' in result ? result : undefined
  if (mistakes.length === 0 && unreceived === undefined && failure === undefined) return
  const emit = (type: 'workflowFailed' | 'workflowWarning', error: Error): void =>
    task.thread.report({ type, name: kind.name, id, error })
  const report = (): void => {
    for (const { text, level } of mistakes) {
      const error = new ActorError(
        level === 'lostSignal' ? 'ACTOR_SIGNAL_LOST' : 'ACTOR_FAILED',
        text,
      )
      if (level === 'warning') emit('workflowWarning', error)
      else warn(text)
      if (level === 'event' || level === 'lostSignal') reportMistake(host, id, error)
    }
    if (failure !== undefined) count(host, 'runsFailed')
    if (failure !== undefined && !isAwaited)
      emit('workflowFailed', Object(redactedError(unpackThrown(failure.error))))
    if (unreceived === undefined) return
    count(host, 'signalsUnreceived', unreceived[0])
    emit('workflowWarning', new ActorError('ACTOR_SIGNAL_LOST', `${label}: ${unreceived[1]}`))
  }
  // With `crashBetweenSteps`, the process is killed before it learns of the commit.
  if (isKilledByTest(task.thread)) report()
  else task.afterCommit(report)
}

export function reportMistake({ task, kind }: ExtensionHost, id: string, error: Error): void {
  const origin = { name: kind.name, id, handler: 'run' }
  task.thread.report({ type: 'actorFailed', ...origin, error, isAsk: false })
}

export function count(
  { task }: ExtensionHost,
  counter: 'runsFailed' | 'runsHeld' | 'signalsUnreceived',
  by = 1,
): void {
  const attributes = {
    'messaging.consumer.group.name': task.program.name,
    'messaging.destination.partition.id': `${task.partition}`,
  }
  task.telemetry?.count(counter, attributes, by)
}
