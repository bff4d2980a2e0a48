// The ends of messages that leave the partition: replies and dead letters.

import { recordPartOf } from '@actorlog/io-node/byte-strings'
import { ActorError, isRefusal, messageOf } from '@actorlog/runtime/actors'
import { deadLetterHeaders, reportDeadLetter } from '@actorlog/stateful-engine/handlers'
import {
  errorOutcome,
  ID_BYTES_MAX,
  type Invocation,
  labelOf,
  namesOf,
  summaryOf,
  VALUE_BYTES_MAX,
} from '@actorlog/stateful-engine/messages'
import type { Reply, Task } from '@actorlog/stateful-engine/program'
import { encodeValue } from '@actorlog/stateful-engine/state'
import { type Mail, passedAskLog } from '../mailbox/mail.ts'
import { type Idempotency, keyedCallOf } from '../store/idempotency.ts'

/** Adds them to the next commit. */
export class Outcomes {
  deadLetters: number
  readonly #task: Task
  readonly #kind: string
  readonly #origin: string
  readonly #idempotency: Pick<Idempotency, 'rememberDeadLetter'>

  constructor(
    task: Task,
    kind: string,
    origin: string,
    idempotency: Pick<Idempotency, 'rememberDeadLetter'>,
    deadLetters: number,
  ) {
    this.#idempotency = idempotency
    this.deadLetters = deadLetters
    this.#task = task
    this.#kind = kind
    this.#origin = origin
  }

  /** Does nothing for a tell. `request` is for a reply that has changed nothing, as `Task.reply` says. */
  reply({ reply: key }: Invocation, outcome: string, request?: Reply['request']): void {
    const { partition } = this.#task
    if (key !== undefined)
      this.#task.reply({ partition, key, value: recordPartOf(outcome) }, request)
  }

  /** The outcome of an ask that has failed. A handler that repeats it passes the log of its asks back. */
  failure(mail: Mail, { chain }: Invocation, text: string, cause: unknown): string {
    const error = isRefusal(cause)
      ? cause
      : new ActorError('ACTOR_FAILED', text, { cause, outcome: 'not-written' })
    return errorOutcome(error, chain && passedAskLog(mail, this.#origin))
  }

  /** A message that is not handled: its asker gets the error, or it is a dead letter. */
  giveUp(mail: Mail, invocation: Invocation | undefined, error: unknown): void {
    const name = this.#kind
    // Only a record that no caller has written can be longer.
    const id = mail.id.slice(0, ID_BYTES_MAX)
    if (invocation?.reply !== undefined) {
      const text = `${labelOf(name, id)} has refused a message: ${messageOf(error)}`
      return this.reply(invocation, this.failure(mail, invocation, text, error))
    }
    const handler = invocation?.message.slice(0, ID_BYTES_MAX) ?? ''
    const failed = { name, id, handler, attempts: mail.attempts, error }
    // In the value, so that it comes back however the dead letter is sent again.
    const askLog = invocation && passedAskLog(mail, this.#origin)
    const keyed = invocation && askLog && keyedCallOf(id, invocation)
    if (keyed !== undefined) {
      const failure = errorOutcome(new ActorError('ACTOR_FAILED', summaryOf(error)), askLog)
      const now = this.#task.client.doors.clock.timestamp()
      this.#idempotency.rememberDeadLetter(keyed, failure, now, mail.sequence)
    }
    const value = askLog
      ? encodeValue({ ...invocation, askLog })
      : mail.envelope.slice(0, VALUE_BYTES_MAX + 1000)
    const headers = [...Object.entries(mail.trace ?? {}), ...deadLetterHeaders(failed)]
    this.#task.send(namesOf(name).deadLetters, { key: id, value: recordPartOf(value), headers })
    this.deadLetters++
    reportDeadLetter(this.#task, failed)
  }
}
