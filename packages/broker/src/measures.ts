// Collects the numbers for metrics from a cluster's brokers, voters and threads. Those that are down are left out.
import type { NodeMeasures, StoredSettings, TopicState, VoterMeasures } from '@actorlog/actors'
import { assert } from '@actorlog/assert'
import type { ThreadLoad } from '@actorlog/runtime'
import type { Host } from './host.ts'
import type { ActorPlace } from './inspection/reports.ts'
import { Threads } from './inspection/threads.ts'
import { answersOf, type Member } from './member.ts'

/** A broker that is stuck must not hold up the numbers of the others. */
const ask = { timeoutMs: 3000 }

/** The load of one thread of a broker. */
export interface ThreadMeasures extends ThreadLoad, ActorPlace {}

/** Reads the meters of one cluster. */
export class Measures {
  readonly #host: Host
  readonly #members: () => readonly Member[]

  constructor(host: Host, members: () => readonly Member[]) {
    this.#host = host
    this.#members = members
  }

  /** With `traffic`, the cost does not grow with the number of partitions. */
  brokers(depth: 'traffic' | 'replicas'): Promise<NodeMeasures[]> {
    const brokers = this.#members().filter(({ isController }) => isController !== true)
    return answersOf(brokers, (member) => this.#measure<NodeMeasures>(member, depth))
  }

  /** Of each broker that answers. */
  storedSettings(): Promise<StoredSettings[]> {
    const brokers = this.#members().filter(({ isController }) => isController !== true)
    return answersOf(brokers, (member) => this.#measure<StoredSettings>(member, 'settings'))
  }

  /** As that broker knows them; undefined if it does not answer. */
  async topics(brokerId: number): Promise<TopicState[] | undefined> {
    const asked = this.#members().filter(({ id }) => id === brokerId)
    return (await answersOf(asked, (member) => this.#measure<TopicState[]>(member, 'topics')))[0]
  }

  /** The members of the quorum, and the brokers that observe it. */
  voters(): Promise<VoterMeasures[]> {
    const { system } = this.#host
    return answersOf(this.#members(), async ({ ref }) => {
      assert(ref !== undefined, 'a running member has a root')
      const { controller } = await system.ask(ref, { type: 'gate' }, ask)
      return await system.ask(controller, { type: 'measure' }, ask)
    })
  }

  async threads(): Promise<ThreadMeasures[]> {
    const threads = new Threads(this.#host, this.#members)
    const loads = threads.all.map(async (each) => {
      const answer = await threads.ask(each, (inspector) => inspector.load())
      const { broker, thread } = each
      return answer.status === 'running' ? [{ ...answer.value, broker, thread }] : []
    })
    return (await Promise.all(loads)).flat()
  }

  async #measure<Result>(
    { ref }: Member,
    depth: 'traffic' | 'replicas' | 'topics' | 'settings',
  ): Promise<Result> {
    assert(ref !== undefined, 'a running member has a root')
    return JSON.parse((await this.#host.system.ask(ref, { type: 'measure', depth }, ask)).json)
  }
}
