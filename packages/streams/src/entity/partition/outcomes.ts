// The ends of messages that leave the partition: replies and dead letters.
import { ActorError, messageOf } from '@actorlog/runtime/actors'
import type { Task } from '../../engine/program/program.ts'
import { ID_BYTES_MAX, VALUE_BYTES_MAX } from '../../messages/limits.ts'
import { type KindNames, namesOf } from '../../messages/topics.ts'
import { recordPartOf } from '../../state/byte-strings.ts'
import type { Mail } from '../mailbox/mail.ts'
import { errorOutcome, type Invocation, labelOf, summaryOf } from '../store/records.ts'

/** Adds them to the next commit. */
export class Outcomes {
  deadLetters: number
  readonly #task: Task
  readonly #kind: string
  readonly #names: KindNames

  constructor(task: Task, kind: string, deadLetters: number) {
    this.deadLetters = deadLetters
    this.#task = task
    this.#kind = kind
    this.#names = namesOf(kind)
  }

  /** Does nothing for a tell. */
  reply({ reply: key }: Invocation, outcome: string): void {
    const { partition } = this.#task
    if (key !== undefined)
      this.#task.send(this.#names.replies, { partition, key, value: recordPartOf(outcome) })
  }

  /** A message that is not handled: its asker gets the error, or it is a dead letter. */
  giveUp(
    { id, envelope, trace, attempts }: Mail,
    invocation: Invocation | undefined,
    error: unknown,
  ): void {
    const task = this.#task
    const name = this.#kind
    // Only a record that no caller has written can be longer.
    const key = id.slice(0, ID_BYTES_MAX)
    if (invocation?.reply !== undefined) {
      const text = `${labelOf(name, key)} has refused a message: ${messageOf(error)}`
      return this.reply(
        invocation,
        errorOutcome(
          new ActorError('ACTOR_FAILED', text, { cause: error, outcome: 'not-written' }),
        ),
      )
    }
    const message = invocation?.message.slice(0, ID_BYTES_MAX) ?? ''
    task.send(this.#names.deadLetters, {
      key,
      value: recordPartOf(envelope.slice(0, VALUE_BYTES_MAX + 1000)),
      headers: {
        ...trace,
        'dead-letter.message': message,
        'dead-letter.attempts': `${attempts}`,
        'dead-letter.error': summaryOf(error),
      },
    })
    this.deadLetters++
    task.afterCommit(() =>
      task.thread.report({ type: 'deadLetter', name, id: key, message, reason: 'failed', error }),
    )
  }
}
