// A client that manages offsets by itself, like tools and consumers that assign their own partitions: a group without
// members. It commits, reads, and sometimes deletes an offset or the whole group. One operation at a time, so that
// their order is known.

import type { CallEnd, ClientParts } from '@actorlog/chaos/clients'
import { Coordinator, type CoordinatorOptions } from '@actorlog/chaos/clients'
import type { Json } from '@actorlog/chaos/plan'
import { errorCodes, errorOf } from '@actorlog/protocol'
import { deleteGroupsApi, offsetDeleteApi } from '@actorlog/protocol/client'
import type { AdminOperation, History } from '@actorlog/simulator-checkers/history'
import { firstErrorOf } from './first-error.ts'
import { GroupOffsets } from './group-offsets.ts'
import { type GroupOptions, NO_MEMBER } from './member-requests.ts'
import type { Place } from './place.ts'

/** With these errors, nothing was deleted; after others, that is unknown. */
const SURELY_NOT: ReadonlySet<number> = new Set([
  errorCodes.GROUP_ID_NOT_FOUND,
  errorCodes.NON_EMPTY_GROUP,
  errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
])

/** One client. */
export class OffsetKeeper {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #coordinator: Coordinator
  readonly #offsets: GroupOffsets
  readonly #options: CoordinatorOptions & GroupOptions
  #isBusy = false
  #count = 0

  constructor(parts: ClientParts, history: History, options: CoordinatorOptions & GroupOptions) {
    this.#parts = parts
    this.#history = history
    this.#options = options
    this.#coordinator = new Coordinator(parts, options)
    this.#offsets = new GroupOffsets(parts, history, this.#coordinator, options)
    parts.caller.refresh()
  }

  /** Commits a new offset. */
  commit(place: Place): void {
    this.#next((done) => {
      this.#offsets.commit([{ ...place, offset: ++this.#count }], NO_MEMBER, done)
    })
  }

  look(place: Place): void {
    this.#next((done) => this.#offsets.read([place], done))
  }

  forget({ topic: name, partition: partitionIndex }: Place): void {
    const { group, requestMs } = this.#options
    const body = () => ({ groupId: group, topics: [{ name, partitions: [{ partitionIndex }] }] })
    const request = { group, topic: name, partition: partitionIndex }
    this.#next((done) => {
      const operation = this.#asking(offsetDeleteApi.name, request)
      this.#coordinator.call(offsetDeleteApi, body, requestMs, (end) => {
        this.#ended(operation, end, ({ errorCode, topics }) => [
          errorCode,
          ...topics.flatMap(({ partitions }) => partitions.map((each) => each.errorCode)),
        ])
        done()
      })
    })
  }

  forgetAll(): void {
    const { group, requestMs } = this.#options
    this.#next((done) => {
      const operation = this.#asking(deleteGroupsApi.name, { group })
      this.#coordinator.call(
        deleteGroupsApi,
        () => ({ groupsNames: [group] }),
        requestMs,
        (end) => {
          this.#ended(operation, end, ({ results }) => results.map(({ errorCode }) => errorCode))
          done()
        },
      )
    })
  }

  close(): void {
    this.#parts.caller.close()
  }

  /** Skips operations while another one is in flight. */
  #next(act: (done: () => void) => void): void {
    if (this.#isBusy) return
    this.#isBusy = true
    act(() => {
      this.#isBusy = false
    })
  }

  #asking(api: string, request: Json): AdminOperation {
    const { client } = this.#parts
    const { workload } = this.#options
    const ordinal = ++this.#count
    const own = { f: 'admin', client, workload, ordinal, api, request, answer: null } as const
    return this.#history.called<AdminOperation>(own)
  }

  #ended<R>(
    operation: AdminOperation,
    end: CallEnd<R>,
    codesIn: (response: R) => readonly number[],
  ): void {
    if (operation.outcome !== 'open') return
    if ('failure' in end) {
      const outcome = end.failure === 'unsent' ? 'fail' : 'info'
      return this.#history.end(operation, outcome, { error: end.failure })
    }
    const code = firstErrorOf(codesIn(end.response))
    if (code === errorCodes.NONE) return this.#history.end(operation, 'ok')
    this.#coordinator.heard(code)
    const outcome = SURELY_NOT.has(code) ? 'fail' : 'info'
    this.#history.end(operation, outcome, { error: errorOf(code).name })
  }
}
