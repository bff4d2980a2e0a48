// The asks of one attempt. Each has the same idempotency key whenever the handler runs again (`ask-numbers.ts`), and
// is not sent at all if the message's log has its answer (`ask-log.ts`).
import { invalid } from '@actorlog/runtime/actors'
import type { TraceHeaders } from '../../cluster/tracing.ts'
import type { Task } from '../../engine/program/program.ts'
import type { Destinations } from '../../handlers/destinations.ts'
import { type AskLog, askName, SentAsks } from '../../messages/ask-log.ts'
import { type AskNumber, AskNumbers, isNumberRefusal } from '../../messages/ask-numbers.ts'
import { type Invocation, labelOf } from '../../messages/envelopes.ts'
import { CHAIN_MAX, VALUE_BYTES_MAX } from '../../messages/limits.ts'
import { askLogIn, decodeOutcome, isFailure } from '../../messages/outcomes.ts'
import type { Target } from '../../messages/ref.ts'
import type { Kind } from '../../messages/topics.ts'
import { hashOf, utf8Of } from '../../state/byte-strings.ts'
import { decodeValue, encodeValue, fingerprintOf } from '../../state/values.ts'
import { Caller, type Request } from '../calls/caller.ts'
import { askLogOf, type Mail } from '../mailbox/mail.ts'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import type { Sequences } from '../store/sequences.ts'

/** The numbers of a partition's asks that have no answer yet. */
export interface OpenAskCounts {
  all: number
  ofOwnKind: number
}

/** What the asks of one partition share. */
export interface AskHost {
  readonly task: Task
  readonly kind: Kind
  readonly destinations: Destinations
  readonly sequences: Sequences
  readonly openAsks: OpenAskCounts
  readonly mailboxes: Pick<Mailboxes, 'changed'>
}

/** The attempt, at the time of each ask. */
export interface Asker {
  readonly mail: Mail
  readonly status: 'running' | 'succeeded' | 'failed'
  readonly causedAt: number
  readonly trace: TraceHeaders | undefined
}

/** What `AskLog.sent` may take beside a message of the largest size, and how much more beside a smaller one. */
const SENT_BYTES = 24_000
const SENT_BYTES_MORE = 64_000

/** Created at the attempt's first ask. */
export class HandlerAsks {
  readonly #host: AskHost
  readonly #asker: Asker
  readonly #mailbox: Mailbox
  readonly #chain: readonly string[]
  readonly #log: AskLog
  readonly #attempt: number
  readonly #numbers: AskNumbers
  readonly #sent: SentAsks

  constructor(host: AskHost, asker: Asker, of: { mailbox: Mailbox; invocation: Invocation }) {
    const { mail } = asker
    const spareBytes = Math.max(0, VALUE_BYTES_MAX - mail.envelope.length)
    this.#host = host
    this.#asker = asker
    this.#mailbox = of.mailbox
    this.#chain = [...(of.invocation.chain ?? []), labelOf(host.kind.name, mail.id)]
    this.#log = askLogOf(mail, host.sequences.origin)
    this.#attempt = this.#log.attempts + mail.attempts
    this.#numbers = new AskNumbers(this.#log.made)
    this.#sent = new SentAsks(this.#log.sent, SENT_BYTES + Math.min(spareBytes, SENT_BYTES_MORE))
  }

  get mismatch(): Error | undefined {
    return this.#numbers.mismatch
  }

  async ask(target: Target, message: string, args: unknown[]): Promise<unknown> {
    const [chain, attempt] = [this.#chain, this.#attempt]
    if (chain.length > CHAIN_MAX) throw invalid(`Asks within asks go at most ${CHAIN_MAX} deep.`)
    const label = labelOf(target.kind.name, target.id)
    const fingerprint = fingerprintOf(args)
    if (target.idempotencyKey !== undefined) {
      const name = askName(label, target.idempotencyKey, message, fingerprint.canonical)
      return this.#ask(target, { message, args, chain }, name)
    }
    const encoded = encodeValue(args)
    const hashes = [hashOf(utf8Of(`${label} ${message}`)), fingerprint] as const
    const askAs = ({ number, isGuess }: AskNumber, given: unknown[]): Promise<unknown> => {
      const idempotencyKey = `${this.#log.scope}/${hashOf(utf8Of(message))}/${number}`
      const invocation = { message, args: given, chain, idempotencyKey, attempt }
      const name = askName(label, idempotencyKey)
      return this.#ask(target, isGuess ? { ...invocation, isGuess } : invocation, name)
    }
    const first = this.#numbers.numberOf(...hashes)
    try {
      return await askAs(first, args)
    } catch (error) {
      if (!isNumberRefusal(error) || this.#asker.status !== 'running') throw error
      return askAs(this.#numbers.replace(...hashes, first), decodeValue(encoded))
    }
  }

  async #ask(target: Target, invocation: Invocation, name: string): Promise<unknown> {
    const { task, mailboxes } = this.#host
    const { mail, causedAt, trace } = this.#asker
    // A read is answered anew each time.
    const sent = target.kind.reads.includes(invocation.message) ? undefined : this.#sent
    const { answer, sentAt, askLog } = sent?.get(name) ?? {}
    if (answer !== undefined) return decodeOutcome(answer)
    Object.assign(invocation, { causedAt }, sentAt && { sentAt }, askLog && { askLog })
    const request = Caller.of(task.thread).encode(target, invocation, true, trace)
    sent?.sending(name, task.client.doors.clock.timestamp())
    mailboxes.changed(mail)
    const outcome = `${await this.#send(request)}`
    const result = decodeOutcome(outcome)
    // A later attempt may have sent the ask again.
    if (this.#asker.status === 'running') {
      const itsLog = isFailure(outcome) ? (askLogIn(outcome) ?? askLog) : undefined
      if (!isFailure(outcome)) sent?.set(name, { answer: outcome })
      else if (Object(result).outcome !== 'unknown') sent?.set(name, itsLog && { askLog: itsLog })
      mailboxes.changed(mail)
    }
    if (isFailure(outcome)) throw result
    return result
  }

  async #send(request: Request): Promise<unknown> {
    const { task, destinations, kind, openAsks } = this.#host
    const { target, name: reply } = request
    await destinations.prepareKind(target.kind)
    // The state that it has seen, its place in the mailbox and its log must not be lost once another entity acts on them.
    await new Promise<void>((resolve) =>
      task.afterCommit((outcome) => outcome === 'committed' && resolve()),
    )
    // Nobody waits for the answer of a handler that has failed.
    if (this.#asker.status === 'failed') return new Promise(() => {})
    const partition = destinations.partitionOf(target.kind.name, target.id)
    const ask = { kind: target.kind.name, id: target.id, partition, reply }
    // One that has returned without awaiting the ask keeps nobody waiting.
    const mailbox = this.#mailbox
    if (this.#asker.status === 'running')
      mailbox.openAsks = (mailbox.openAsks ?? new Set()).add(ask)
    const ofOwnKind = Number(ask.kind === kind.name)
    openAsks.all++
    openAsks.ofOwnKind += ofOwnKind
    task.wake()
    try {
      return await Caller.of(task.thread).send(request)
    } finally {
      mailbox.openAsks?.delete(ask)
      openAsks.all--
      openAsks.ofOwnKind -= ofOwnKind
    }
  }
}
