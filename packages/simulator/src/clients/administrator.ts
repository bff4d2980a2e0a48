// The requests of an administrator while others work: each is one operation, which ends with its answer.

import type { CallEnd, ClientParts } from '@actorlog/chaos/clients'
import type { Json } from '@actorlog/chaos/plan'
import type { AdminRequest } from '@actorlog/chaos/world'
import { type Api, errorCodes, errorOf } from '@actorlog/protocol'
import {
  alterPartitionReassignmentsApi,
  alterReplicaLogDirsApi,
  createPartitionsApi,
  createTopicsApi,
  deleteTopicsApi,
  electLeadersApi,
  incrementalAlterConfigsApi,
  unregisterBrokerApi,
} from '@actorlog/protocol/client'
import type { AdminOperation, History } from '@actorlog/simulator-checkers/history'
import { firstErrorOf } from './first-error.ts'
import { type Asking, PassingChanges } from './passing-changes.ts'
import { Throttles } from './throttles.ts'
import { VoterChanges } from './voter-changes.ts'

const REQUEST_MS = 10_000
const TOPIC_RESOURCE = 2
const [SET, DELETE] = [0, 1]
const PREFERRED = 0
/** The first version with a list of topics that have names or ids. */
const TOPICS_SINCE = 6
const NO_ID = 'AAAAAAAAAAAAAAAAAAAAAA'

/** With these errors, the change may have been made, or may still be. */
const UNCERTAIN: ReadonlySet<number> = new Set([
  errorCodes.REQUEST_TIMED_OUT,
  errorCodes.NOT_CONTROLLER,
  errorCodes.NETWORK_EXCEPTION,
])

type SettingRequest = Extract<AdminRequest, { readonly type: 'changeSetting' }>

/** One administrator. */
export class Administrator {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #workload: string
  readonly #voters: VoterChanges
  readonly #changes: PassingChanges
  readonly #throttles: Throttles
  #ordinal = 0

  constructor(parts: ClientParts, history: History, workload: string) {
    this.#parts = parts
    this.#history = history
    this.#workload = workload
    this.#voters = new VoterChanges(this, parts)
    this.#changes = new PassingChanges(parts)
    this.#throttles = new Throttles(this, this.#changes)
  }

  /** Sends the request to any broker; `done` is told whether it succeeded. */
  ask(request: AdminRequest, done: (isDone: boolean) => void = () => {}): void {
    switch (request.type) {
      case 'createTopic': {
        const { topic: name, partitions: numPartitions, replicas: replicationFactor } = request
        const configs = Object.entries(request.config ?? {}).map(([name, value]) => {
          return { name, value }
        })
        const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs }]
        const body = () => ({ topics, timeoutMs: REQUEST_MS })
        return this.call(createTopicsApi, body, request, (answer) => answer.topics, done)
      }
      case 'deleteTopic': {
        const { topic: name, topicId } = request
        const which = topicId === undefined ? { name, topicId: NO_ID } : { name: null, topicId }
        const body = (version: number) =>
          version >= TOPICS_SINCE
            ? { topics: [which], timeoutMs: REQUEST_MS }
            : { topicNames: [name], timeoutMs: REQUEST_MS }
        return this.call(deleteTopicsApi, body, request, (answer) => answer.responses, done)
      }
      case 'createPartitions': {
        const topics = [{ name: request.topic, count: request.count, assignments: null }]
        const body = () => ({ topics, timeoutMs: REQUEST_MS, validateOnly: false })
        return this.call(createPartitionsApi, body, request, (answer) => answer.results, done)
      }
      case 'alterConfig': {
        const configs = Object.entries(request.values).map(([name, value]) => {
          return { name, configOperation: value === null ? DELETE : SET, value }
        })
        const resource = { resourceType: TOPIC_RESOURCE, resourceName: request.topic, configs }
        const body = () => ({ resources: [resource], validateOnly: false })
        const answersOf = (answer: { responses: readonly Answer[] }) => answer.responses
        return this.call(incrementalAlterConfigsApi, body, request, answersOf, done)
      }
      case 'moveReplica': {
        const { topic: name, partition, broker, path } = request
        const body = () => ({ dirs: [{ path, topics: [{ name, partitions: [partition] }] }] })
        const answersOf = (answer: { results: readonly { partitions: readonly Answer[] }[] }) =>
          answer.results.flatMap(({ partitions }) => partitions)
        return this.call(alterReplicaLogDirsApi, body, request, answersOf, done, broker)
      }
      case 'reassign': {
        const { topic: name, partition: partitionIndex, replicas } = request
        const topics = [{ name, partitions: [{ partitionIndex, replicas }] }]
        const body = () => ({ topics, timeoutMs: REQUEST_MS })
        const answersOf = (answer: { responses: readonly { partitions: readonly Answer[] }[] }) =>
          answer.responses.flatMap(({ partitions }) => partitions)
        return this.call(alterPartitionReassignmentsApi, body, request, answersOf, done)
      }
      case 'electLeaders': {
        const { topic, partition } = request
        const topicPartitions = [{ topic, partitions: [partition] }]
        const body = () => ({ topicPartitions, timeoutMs: REQUEST_MS, electionType: PREFERRED })
        const answersOf = (answer: { replicaElectionResults: readonly Elected[] }) =>
          answer.replicaElectionResults.flatMap(({ partitionResult }) => partitionResult)
        return this.call(electLeadersApi, body, request, answersOf, done)
      }
      case 'changeSetting':
        return this.#change(request)
      case 'throttle':
        return this.#throttles.ask(request)
      case 'unregisterBroker': {
        const body = () => ({ brokerId: request.broker })
        return this.call(unregisterBrokerApi, body, request, (answer) => [answer], done)
      }
      case 'addVoter':
      case 'removeVoter':
        return this.#voters.ask(request)
    }
  }

  #change({ topic, name, value, usual }: SettingRequest): void {
    const asking = (value: string): Asking => {
      return (ended) => this.ask({ type: 'alterConfig', topic, values: { [name]: value } }, ended)
    }
    const what = `${topic} ${name}`
    if (value === usual) this.#changes.end(what, asking(usual))
    else this.#changes.begin(what, asking(value), asking(usual))
  }

  /** Refreshes the metadata soon. */
  refresh(): void {
    this.#parts.caller.refresh()
  }

  close(): void {
    this.#voters.close()
    this.#changes.close()
    this.#parts.caller.close()
  }

  /** Sends any administrative request, to any broker or a given one; `answersOf` finds the codes in the response. */
  call<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    body: (version: number) => QI,
    request: Json,
    answersOf: (response: R) => readonly Answer[],
    done: (isDone: boolean) => void = () => {},
    broker: number = this.#parts.caller.anyBroker(),
  ): void {
    const operation = this.#history.called<AdminOperation>({
      f: 'admin',
      client: this.#parts.client,
      workload: this.#workload,
      ordinal: this.#ordinal++,
      api: api.name,
      request,
      answer: null,
    })
    const { caller } = this.#parts
    caller.call(broker, api, body, { timeoutMs: REQUEST_MS }, (end) => {
      // Faults send requests until the run is over: by then the history has closed this operation.
      if (operation.outcome !== 'open') return
      const code = codeIn(end, answersOf)
      const outcome = outcomeOf(code)
      const error = typeof code === 'string' ? code : errorOf(code).name
      this.#history.end(operation, outcome, {
        answer: error,
        ...(outcome === 'ok' ? {} : { error }),
      })
      done(outcome === 'ok')
    })
  }
}

interface Answer {
  readonly errorCode: number
}

interface Elected {
  readonly partitionResult: readonly Answer[]
}

/** The first error code, or the reason why there is no answer. */
function codeIn<R>(end: CallEnd<R>, answersOf: (response: R) => readonly Answer[]) {
  if ('failure' in end) return end.failure
  return firstErrorOf(answersOf(end.response).map(({ errorCode }) => errorCode))
}

function outcomeOf(code: number | string): 'ok' | 'fail' | 'info' {
  if (typeof code === 'string') return code === 'unsent' ? 'fail' : 'info'
  if (code === errorCodes.NONE) return 'ok'
  return UNCERTAIN.has(code) ? 'info' : 'fail'
}
