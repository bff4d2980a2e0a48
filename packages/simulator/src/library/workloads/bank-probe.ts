// Makes some entities of a bank fail, and at the end asks entities with nothing wrong, in every partition.
import { sometimes } from '@actorlog/assert'
import { partitionOfKey } from '@actorlog/bytes'
import { pick } from '@actorlog/chaos/plan'
import type { Client } from '@actorlog/client'
import {
  describeEntityKind,
  type EntityDefinition,
  type StatefulSystem,
} from '@actorlog/stateful-system'
import type { LibraryStage } from '../library-workload.ts'
import type { Service } from '../process/service.ts'
import type { Bank } from './bank.ts'

/** A process that calls the bank. */
export interface Caller {
  readonly client: Client
  readonly system: StatefulSystem
}

interface ProbeParams {
  readonly partitions: number
  readonly deploys: string
  readonly badRecords: boolean
}

const BAD_RATE = 0.03
const ASK_MS = 15_000
const RETRY_MS = 500
/** The last begins as V8's format does, and ends too soon. */
const NO_MESSAGES = [null, 'no JSON', '{"message":7}', '[]', Uint8Array.of(0xff, 0x0f, 0x6f)]

/** The failing and the healthy entities of one bank. */
export class BankProbe {
  /** When fewer messages were unread, or unhandled, than ever during the probe. */
  progressAtUs: number | undefined
  readonly #stage: LibraryStage
  readonly #params: ProbeParams
  readonly #definition: EntityDefinition<Bank>
  readonly #callers: readonly Service<Caller>[]
  /** Undefined until the probe begins. */
  #unanswered: Set<string> | undefined
  #fewestUnread = Number.POSITIVE_INFINITY
  #fewestLeft = Number.POSITIVE_INFINITY

  constructor(
    stage: LibraryStage,
    params: ProbeParams,
    definition: EntityDefinition<Bank>,
    callers: readonly Service<Caller>[],
  ) {
    this.#stage = stage
    this.#params = params
    this.#definition = definition
    this.#callers = callers
  }

  /** Why entities of this bank may fail, in words. */
  get causes(): readonly string[] {
    const { badRecords, deploys } = this.#params
    return [
      ...(badRecords ? ['bad records'] : []),
      ...(deploys === 'versions' ? ['a rollback'] : []),
    ]
  }

  /** Now and then, an operation of the workload comes with a bad record. */
  operate(ordinal: number): void {
    const inbox = `entity.${this.#stage.id}.inbox`
    const random = this.#stage.random(`bad/${ordinal}`)
    if (!this.#params.badRecords || random.next() >= BAD_RATE) return
    if (this.#stage.partitions(inbox) === 0) return
    const id = `bad${random.below(4)}`
    const record = { key: pick([id, id, null], random), value: pick(NO_MESSAGES, random) }
    const outgrows = random.below(3) === 0
    pick(this.#callers, random).use(async ({ client, system }) => {
      try {
        if (outgrows) await system.entity(this.#definition, id).tell.outgrow()
        else {
          await using producer = client.producer()
          await producer.send(inbox, record)
        }
        sometimes('entity.badRecord')
      } catch (error) {
        this.#stage.caught(error)
      }
    })
  }

  /** Whether every partition has answered; if not, it asks again. */
  look(): boolean {
    if (this.causes.length === 0) return true
    this.#unanswered ??= new Set(this.#healthyIds())
    const unanswered = this.#unanswered
    const [caller] = this.#callers
    if (unanswered.size === 0) sometimes('entity.probed')
    else if (caller?.calls === 0)
      caller.use(async (parts, process) => {
        await this.#ask(parts, unanswered)
        if (unanswered.size > 0) await process.sleep(RETRY_MS)
      })
    return unanswered.size === 0
  }

  unanswered(): readonly string[] {
    return [...(this.#unanswered ?? [])].map(
      (id) => `the entity ${this.#stage.id}/${id}, which has no state, does not answer`,
    )
  }

  async #ask({ client, system }: Caller, unanswered: Set<string>): Promise<void> {
    const watchBacklog = async (): Promise<void> => {
      const { backlog, waiting } = await describeEntityKind(client, this.#stage.id)
      if (backlog === null || waiting === null) return
      // On a slow network, the messages that were there before the probe outlast any fixed time.
      if (backlog < this.#fewestUnread || backlog + waiting < this.#fewestLeft)
        this.progressAtUs = this.#stage.nowUs
      this.#fewestLeft = Math.min(backlog + waiting, this.#fewestLeft)
      this.#fewestUnread = Math.min(backlog, this.#fewestUnread)
    }
    const asks = [...unanswered].map(async (id) => {
      await system.entity(this.#definition, id).with({ timeout: ASK_MS }).ask.read()
      unanswered.delete(id)
    })
    await Promise.all([watchBacklog(), ...asks].map((call) => call.catch(this.#stage.caught)))
  }

  /** One for each partition. */
  #healthyIds(): string[] {
    const { partitions } = this.#params
    const ids = new Map<number, string>()
    for (let at = 0; ids.size < partitions; at++)
      ids.set(partitionOfKey(Buffer.from(`healthy${at}`), partitions), `healthy${at}`)
    return [...ids.values()]
  }
}
