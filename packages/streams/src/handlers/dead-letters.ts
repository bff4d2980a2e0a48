// What every dead letter has, of an entity or of a processor: its headers, and the event that follows its commit.
import { isRefusal } from '@actorlog/runtime/actors'
import type { Task } from '../engine/program/program.ts'
import { summaryWithCauses } from '../messages/outcomes.ts'
import type { FailedAttempt } from './retry.ts'

export function deadLetterHeaders({ handler, attempts, error }: FailedAttempt): [string, string][] {
  return [
    ['dead-letter.message', handler],
    ['dead-letter.attempts', `${attempts}`],
    ['dead-letter.error', summaryWithCauses(error)],
  ]
}

export function reportDeadLetter(
  task: Pick<Task, 'afterCommit' | 'thread' | 'telemetry' | 'program' | 'partition'>,
  { name, id, handler: message, error }: FailedAttempt,
): void {
  task.afterCommit(() => {
    task.telemetry?.count('deadLetters', {
      'messaging.consumer.group.name': task.program.name,
      'messaging.destination.partition.id': `${task.partition}`,
    })
    const reason = isRefusal(error) ? 'refused' : 'failed'
    task.thread.report({ type: 'deadLetter', name, id, message, reason, error })
  })
}
