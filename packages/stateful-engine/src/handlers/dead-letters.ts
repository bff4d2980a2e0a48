// What every dead letter has, of an entity or of a processor: its headers, and the event that follows its commit.
import { isRefusal } from '@actorlog/runtime/actors'
import type { Task } from '../engine/program/program.ts'
import { summaryWithCauses } from '../messages/outcomes.ts'
import type { FailedAttempt } from './retry.ts'

/** The header of a dead letter that no failure has caused: `refused` or `late`. */
export const REASON = 'dead-letter.reason'

export function deadLetterHeaders({ handler, attempts, error }: FailedAttempt): [string, string][] {
  const headers: [string, string][] = [
    ['dead-letter.message', handler],
    ['dead-letter.attempts', `${attempts}`],
    ['dead-letter.error', summaryWithCauses(error)],
  ]
  return isRefusal(error) ? [...headers, [REASON, 'refused']] : headers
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
