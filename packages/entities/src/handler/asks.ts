// The asks of one attempt. Each has the same idempotency key whenever the handler runs again (`ask-numbers.ts`), and
// is not sent at all if the message's log has its answer (`ask-log.ts`).

import { hashOf, utf8Of } from '@actorlog/io-node/byte-strings'
import { invalid, isRefusal } from '@actorlog/runtime/actors'
import type { TraceHeaders } from '@actorlog/stateful-engine/cluster'
import type { Destinations } from '@actorlog/stateful-engine/handlers'
import type { Kind, Lineage, Target } from '@actorlog/stateful-engine/messages'
import {
  type AskLog,
  AskNumbers,
  askLogIn,
  askName,
  CHAIN_MAX,
  callStart,
  checkArguments,
  decodeOutcome,
  differentAskError,
  type Invocation,
  isFailure,
  isNumberRefusal,
  labelOf,
  type SentAsk,
  SentAsks,
  VALUE_BYTES_MAX,
} from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { decodeValue, encodeValue, fingerprintOf } from '@actorlog/stateful-engine/state'
import { Caller, type Request } from '../calls/caller.ts'
import type { Lineages } from '../mailbox/lineages.ts'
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
  readonly lineages: Lineages
  readonly mailboxes: Pick<Mailboxes, 'changed'>
}

/** The attempt, at the time of each ask. */
export interface Asker {
  readonly mail: Mail
  readonly status: 'running' | 'succeeded' | 'failed'
  readonly causedAt: number
  readonly lineage?: Lineage | undefined
  readonly trace: TraceHeaders | undefined
}

/** What `AskLog.sent` may take beside a message of the largest size, and how much more beside a smaller one. */
const SENT_BYTES = 24_000
const SENT_BYTES_MORE = 64_000
/** How long an ask with new arguments waits for the next of the earlier ones to be repeated. */
const REPEAT_MS = 5000

/** Created at the attempt's first ask. */
export class HandlerAsks {
  readonly #host: AskHost
  readonly #asker: Asker
  readonly #mailbox: Pick<Mailbox, 'openAsks'>
  readonly #chain: readonly string[]
  readonly #log: AskLog
  readonly #attempt: number
  readonly #numbers: AskNumbers
  readonly #sent: SentAsks
  /** The asks that have not left yet, with what the log had for them before. */
  readonly #unsent = new Map<string, SentAsk | undefined>()
  /** Whether earlier asks were applied, by their names. */
  readonly #fetched = new Map<string, Promise<boolean>>()

  constructor(
    host: AskHost,
    asker: Asker,
    of: { mailbox: Pick<Mailbox, 'openAsks'>; invocation: Pick<Invocation, 'chain'> },
  ) {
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

  /** For a checkpoint. Returns whether the log is still needed, for asks that an earlier attempt has made beyond it. */
  retireOwn(): boolean {
    return this.#numbers.retireOwn()
  }

  /** The attempt has failed, so the asks that have not left never will. */
  abandon(): void {
    for (const [name, before] of this.#unsent) this.#sent.set(name, before)
    this.#unsent.clear()
  }

  async ask(target: Target, message: string, args: unknown[]): Promise<unknown> {
    const [chain, attempt] = [this.#chain, this.#attempt]
    if (chain.length > CHAIN_MAX) throw invalid(`Asks within asks go at most ${CHAIN_MAX} deep.`)
    const label = labelOf(target.kind.name, target.id)
    const encoded = encodeValue(args)
    const fingerprint = fingerprintOf(args)
    if (target.idempotencyKey !== undefined) {
      const name = askName(label, target.idempotencyKey, message, fingerprint.canonical)
      return this.#ask(target, { message, args, chain }, name)
    }
    checkArguments(message, args)
    const numbers = this.#numbers
    const to = hashOf(utf8Of(`${label} ${message}`))
    const keyOf = (number: number): string =>
      `${this.#log.scope}/${hashOf(utf8Of(message))}/${number}`
    const nameOf = (number: number): string => askName(label, keyOf(number))
    const askAs = (number: number, more?: Partial<Invocation>): Promise<unknown> => {
      const idempotencyKey = keyOf(number)
      const invocation = { message, args: decodeValue<unknown[]>(encoded), chain, idempotencyKey }
      const name = more?.argsHash ? askName(label, idempotencyKey, more.argsHash) : nameOf(number)
      return this.#ask(target, { ...invocation, attempt, ...more }, name)
    }
    // The new ask stands for the first that was not applied, whose handler may have made asks before it failed.
    let replaced: number | undefined
    const repeated = numbers.repeat(to, fingerprint)
    if (repeated !== undefined) {
      try {
        return await askAs(repeated)
      } catch (error) {
        if (!isNumberRefusal(error) || this.#asker.status !== 'running') throw error
        numbers.retire(to, repeated)
        replaced = repeated
      }
    } else if (numbers.unrepeated(to).size > 0 && !target.kind.reads.includes(message)) {
      for (const number of numbers.unrepeated(to)) {
        if (await this.#wasApplied(nameOf(number), () => askAs(number, { isGuess: true }))) continue
        if (!numbers.unrepeated(to).has(number)) continue
        numbers.retire(to, number)
        replaced ??= number
      }
      if (!(await this.#areRepeated(to)))
        throw differentAskError(`The ask '${message}' to ${label}`)
    }
    const { number, isStored } = numbers.add(to, fingerprint)
    const { askLog } = (replaced !== undefined && this.#sent.get(nameOf(replaced))) || {}
    if (replaced !== undefined && askLog && this.#sent.set(nameOf(replaced), undefined))
      this.#sent.set(nameOf(number), { askLog })
    return askAs(number, isStored ? undefined : { argsHash: fingerprint.canonical })
  }

  /** `fetch` gets the outcome of an earlier ask. Rejects if that stays unknown. */
  #wasApplied(name: string, fetch: () => Promise<unknown>): Promise<boolean> {
    const failed = (error: unknown): false => {
      const { outcome, code } = Object(error)
      const isAnswer = code === 'ACTOR_FAILED' || code === 'ACTOR_DEADLOCK'
      if (isRefusal(error) || isNumberRefusal(error)) return false
      if (isAnswer && outcome === 'not-written') return false
      this.#fetched.delete(name)
      throw error
    }
    const fetched = this.#fetched.get(name) ?? fetch().then(() => true, failed)
    this.#fetched.set(name, fetched)
    return fetched
  }

  /** Parallel branches make their asks in any order, so the earlier ones get some time to be repeated. */
  async #areRepeated(target: number): Promise<boolean> {
    const { doors } = this.#host.task.client
    const unrepeated = this.#numbers.unrepeated(target)
    for (let isFewer = true; isFewer && unrepeated.size > 0;) {
      const fewer = this.#numbers.whenFewer(target)
      isFewer = await new Promise<boolean>((resolve) => {
        const cancel = doors.timer(REPEAT_MS, () => resolve(false))
        void fewer.then(cancel).then(() => resolve(true))
      })
    }
    return unrepeated.size === 0 && this.#asker.status === 'running'
  }

  async #ask(target: Target, invocation: Invocation, name: string): Promise<unknown> {
    const { task, mailboxes } = this.#host
    const { mail, causedAt, trace, lineage = this.#host.lineages.lost } = this.#asker
    // A read is answered anew each time.
    const sent = target.kind.reads.includes(invocation.message) ? undefined : this.#sent
    const before = sent?.get(name)
    const { answer, sentAt, askLog } = before ?? {}
    if (answer !== undefined) return decodeOutcome(answer)
    Object.assign(invocation, { causedAt }, sentAt && { sentAt }, askLog && { askLog })
    if (lineage !== undefined) invocation.lineage = lineage
    const operation = task.telemetry?.begin(
      callStart('send', 'ask', target, invocation.message, trace),
    )
    let request: Request
    try {
      request = Caller.of(task.thread).encode(target, invocation, true, operation?.trace ?? trace)
    } catch (error) {
      operation?.fail(error)
      throw error
    }
    // Once the attempt has failed, a later one may have sent the ask again. Only an answer holds for that too.
    const log = (ask: SentAsk | undefined): void => {
      if (ask?.answer !== undefined || this.#asker.status === 'running') sent?.set(name, ask)
      mailboxes.changed(mail, this.#sent.bytes)
    }
    sent?.sending(name, task.client.doors.clock.timestamp())
    // Two asks with one key of the user's share an entry, and the other may have left.
    if (sent !== undefined && target.idempotencyKey === undefined) this.#unsent.set(name, before)
    mailboxes.changed(mail, this.#sent.bytes)
    let outcome: string
    try {
      outcome = `${await this.#send(request, name)}`
    } catch (error) {
      operation?.fail(error)
      if (Object(error).outcome === 'not-written' && target.idempotencyKey === undefined)
        log(before)
      throw error
    }
    const result = decodeOutcome(outcome)
    if (!isFailure(outcome)) {
      operation?.end()
      log({ answer: outcome })
      return result
    }
    operation?.fail(result)
    const itsLog = askLogIn(outcome) ?? askLog
    if (Object(result).outcome !== 'unknown') log(itsLog && { askLog: itsLog })
    throw result
  }

  async #send(request: Request, name: string): Promise<unknown> {
    const { task, destinations, kind, openAsks } = this.#host
    const { target, name: reply } = request
    await destinations.prepareKind(target.kind)
    // The state that it has seen, its place in the mailbox and its log must not be lost once another
    // entity acts on them.
    await new Promise<void>((resolve) =>
      task.afterCommit((outcome) => outcome === 'committed' && resolve()),
    )
    // Nobody waits for the answer of a handler that has failed.
    if (this.#asker.status === 'failed') return new Promise(() => {})
    this.#unsent.delete(name)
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
