// Keeps account of the messages of one partition that follow from the tell of a processor, for the later processors
// that wait for them (`messages/lineage-progress.ts`).
import type { Invocation } from '@actorlog/stateful-engine/messages'
import {
  type Lineage,
  type LineageProgress,
  lineageIn,
  lostIn,
  passedThrough,
  withCommit,
} from '@actorlog/stateful-engine/messages'
import type { EntityProgress } from '../store/records.ts'
import type { Mail } from './mail.ts'
import type { Mailboxes } from './mailboxes.ts'
import type { SpilledMail } from './spilled-mail.ts'

const LATER = Number.POSITIVE_INFINITY

/** One for each partition. */
export class Lineages {
  /** As of the last `flush`. Undefined until the first such message. */
  progress: LineageProgress | undefined
  /** A run stores no lineage. So the calls of a workflow's partition all have the last that came with a backlog. */
  lost: Lineage | undefined
  readonly #kind: string
  readonly #isWorkflow: boolean
  #newest: number | undefined
  /** The oldest since the last `flush`. */
  #passedOn = LATER

  constructor(kind: string, isWorkflow: boolean, stored: Partial<EntityProgress>) {
    this.progress = stored.lineages
    this.lost = stored.lostLineage
    this.#kind = kind
    this.#isWorkflow = isWorkflow
    this.#newest = stored.lineages?.newest
  }

  /** For what the handler of a message tells, asks and sends. */
  of(invocation: Invocation): Lineage | undefined {
    if (this.#isWorkflow) return this.lost
    const lineage = lineageIn(invocation.lineage)
    return lineage && passedThrough(lineage, this.#kind)
  }

  /** Before the message goes into its mailbox. */
  take(mail: Mail, invocation: Invocation, now: number): void {
    const lineage = lineageIn(invocation.lineage)
    if (lineage === undefined) return
    if (this.#isWorkflow)
      this.lost = lostIn(this.#kind, passedThrough(lineage, this.#kind), now) ?? this.lost
    else if (lineage.lostIn === undefined) {
      mail.toldAt = lineage.toldAt
      this.#newest = Math.max(this.#newest ?? mail.toldAt, mail.toldAt)
    }
  }

  /** The handler of this message has told or asked an entity. */
  passOn({ toldAt = LATER }: Mail): void {
    this.#passedOn = Math.min(this.#passedOn, toldAt)
  }

  /** Before each commit. */
  flush(mailboxes: Mailboxes, spilled: SpilledMail, now: number): void {
    this.lost &&= lostIn(this.#kind, this.lost, now)
    if (this.#newest === undefined) return
    let oldest = spilled.told?.oldest ?? LATER
    for (const { first } of mailboxes.all)
      for (let mail: Mail | undefined = first; mail !== undefined; mail = mail.next)
        oldest = Math.min(oldest, mail.toldAt ?? LATER)
    const before = this.progress?.passedOn ?? []
    this.progress = {
      newest: this.#newest,
      unfinished: oldest === LATER ? null : oldest,
      passedOn: this.#passedOn === LATER ? before : withCommit(before, this.#passedOn),
    }
    this.#passedOn = LATER
  }
}
