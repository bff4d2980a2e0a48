// Routes admin calls to any broker, the controller, a given broker or a group's coordinator, and retries while the
// error is transient.

import { type Api, errorCodes } from '@actorlog/protocol'
import type { TopicPartition } from '../consumer/consumer.ts'
import { Deadline } from '../deadline.ts'
import type { CallOptions } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import { backoffMs, isRetriable, retrying } from '../retry.ts'
import { callOptionNames, refuseUnknownOptions } from '../unknown-options.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { RequestFor } from '../wire/connection.ts'
import { Coordinators, movesCoordinator } from '../wire/coordinators.ts'
import { expectNone, refused } from '../wire/refused.ts'
import type { PartialOptions } from './admin.ts'
import { expectChangeOptions } from './arguments.ts'

const defaultTimeoutMs = 30_000
/** Brokers learn of a new topic one after another. */
const findMs = 5000
/** The longest pause after which a call notices that the client was closed. */
const pauseMaxMs = 1000
/** How long a call that may return a part waits for one broker, and for one that has just failed to respond. */
const stepMsMax = 5000
const unresponsiveMsMax = 250

interface TopicResult {
  /** Null only where the request names a topic by id. */
  readonly name: string | null
  readonly errorCode: number
}

/** Begins an admin call. `ownNames`: the options that it takes beside those of every call. */
export function callsFor(
  cluster: Cluster,
  options: CallOptions,
  ownNames: Readonly<Record<string, true>> = {},
): Calls {
  refuseUnknownOptions('admin', options, { ...callOptionNames, ...ownNames })
  return new Calls(cluster, options)
}

/** Begins the call `name`, which deletes, moves or overwrites. */
export function destructiveCalls(
  name: string,
  cluster: Cluster,
  options: CallOptions,
  ownNames: Readonly<Record<string, true>> = {},
): Calls {
  expectChangeOptions(name, options)
  refuseUnknownOptions(name, options, { ...callOptionNames, ...ownNames })
  return new Calls(cluster, options)
}

/** One admin call and its deadline. */
export class Calls {
  readonly cluster: Cluster
  readonly coordinators: Coordinators
  readonly deadline: Deadline
  /**
   * Whether a change was sent again although an earlier attempt may have taken effect: its answer was lost, or the
   * controller resigned before it knew. "It exists already" is then no refusal.
   */
  isRepeated = false
  /** Set if the call returns what can be had. */
  readonly onUnavailable: PartialOptions['onUnavailable']
  readonly #options: CallOptions

  constructor(cluster: Cluster, options: PartialOptions) {
    this.onUnavailable = options.onUnavailable
    this.cluster = cluster
    this.#options = options
    this.coordinators = new Coordinators(cluster)
    this.deadline = new Deadline(cluster.doors, options, defaultTimeoutMs)
  }

  /** The deadline of a step that must leave time for others: half of what remains. */
  half(msMax: number = Infinity): Deadline {
    const timeout = Math.min(msMax, Math.ceil(this.deadline.remainingMs / 2))
    return new Deadline(this.cluster.doors, { ...this.#options, timeout }, timeout)
  }

  /** The deadline of a step without which a partial result is still possible. */
  step(): Deadline {
    return this.half(stepMsMax)
  }

  /** Such a step that needs one broker; resolves with the error if the broker is unavailable. */
  async stepAt<T>(
    broker: number,
    work: (deadline: Deadline) => Promise<T>,
  ): Promise<T | ActorlogError> {
    const { view, unresponsive } = this.cluster
    const address = view.broker(broker)
    const isDoubted = address !== undefined && unresponsive.has(address)
    const deadline = isDoubted ? this.half(unresponsiveMsMax) : this.step()
    const allowedMs = Math.ceil(deadline.remainingMs)
    try {
      const result = await work(deadline)
      if (address !== undefined) unresponsive.delete(address)
      return result
    } catch (cause) {
      if (!isRetriable(cause)) throw cause
      if (!isSilence(cause)) return cause
      if (address !== undefined) unresponsive.add(address)
      // So short a silence says little about the broker, unless it was silent before.
      const limit = !isDoubted && allowedMs < unresponsiveMsMax / 2 ? ` within ${allowedMs} ms` : ''
      const message = `broker ${broker} does not respond${limit}`
      return new ActorlogError('BROKER_UNREACHABLE', message, { retriable: true, cause })
    }
  }

  /** Refreshes the cluster view, or only these of its topics, retrying while no broker is reachable. */
  refresh(topics?: readonly string[]): Promise<void> {
    return this.cluster.refreshWithin(this.deadline, topics)
  }

  /** Waits until these partitions are in the view; those that do not appear soon do not exist. */
  async find(partitions: readonly TopicPartition[]): Promise<void> {
    const { cluster, deadline } = this
    const byTopic = Map.groupBy(partitions, (each) => each.topic)
    if (byTopic.size > 1) await deadline.race(() => cluster.lookUpAll([...byTopic.keys()]))
    const soon = new Deadline(cluster.doors, {}, Math.min(findMs, deadline.remainingMs))
    for (const [topic, its] of byTopic) {
      const partition = its.reduce((last, each) => Math.max(last, each.partition), 0)
      const none = its.find((each) => !(each.partition >= 0))
      if (none !== undefined) throw refused(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, none)
      await deadline.race(() => cluster.findTopic(topic, soon, { partition }))
    }
  }

  /** Calls any broker; retries while `check` throws a transient error. */
  any<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    request: RequestFor<QI>,
    check?: (answer: R) => void,
  ): Promise<R> {
    return this.#repeat(() => this.cluster.anyLink(), api, request, check)
  }

  /** Calls the controller through a broker, retrying while none is active; `codesOf` finds the answer's errors. */
  controller<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    request: RequestFor<QI>,
    codesOf: (answer: R) => readonly { readonly errorCode: number }[],
  ): Promise<R> {
    return this.#repeat(
      () => this.cluster.controllerLink(),
      api,
      this.#counted(request),
      (answer) => {
        // NOT_CONTROLLER on any item applies to the whole request.
        const isUndecided = codesOf(answer).some((it) => it.errorCode === errorCodes.NOT_CONTROLLER)
        if (isUndecided) expectNone(errorCodes.NOT_CONTROLLER, {})
      },
    )
  }

  /**
   * Asks the controller to change topics; returns the result of each. Topics that a quota delays (KIP-599) are retried
   * when it allows, if that is before the deadline.
   */
  async changeTopics<
    Q,
    QI,
    R extends { readonly throttleTimeMs: number },
    RI,
    T extends TopicResult,
  >(
    api: Api<Q, QI, R, RI>,
    names: readonly string[],
    requestFor: (names: readonly string[], version: number) => QI,
    resultsOf: (answer: R) => readonly T[],
  ): Promise<readonly T[]> {
    const answer = await this.controller(api, (version) => requestFor(names, version), resultsOf)
    const results = resultsOf(answer)
    const isDelayed = (it: T) => it.errorCode === errorCodes.THROTTLING_QUOTA_EXCEEDED
    const delayed = results.filter(isDelayed)
    const pauseMs = answer.throttleTimeMs + backoffMs(1, this.cluster.doors.random)
    if (delayed.length === 0 || pauseMs >= this.deadline.remainingMs) return results
    await this.#pause(pauseMs)
    const delayedNames = delayed.map(({ name }) => name as string)
    const later = await this.changeTopics(api, delayedNames, requestFor, resultsOf)
    return [...results.filter((it) => !isDelayed(it)), ...later]
  }

  async #pause(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0 && !this.cluster.isClosed; leftMs -= pauseMaxMs)
      await this.deadline.wait(Math.min(leftMs, pauseMaxMs))
  }

  broker<Q, QI, R, RI>(id: number, api: Api<Q, QI, R, RI>, request: RequestFor<QI>): Promise<R> {
    const link = (): BrokerLink => {
      const found = this.cluster.link(id)
      if (found !== undefined) return found
      throw new ActorlogError('BROKER_NOT_AVAILABLE', `broker ${id} is not available`, {
        errno: errorCodes.BROKER_NOT_AVAILABLE,
      })
    }
    return this.#repeat(link, api, request)
  }

  /** Calls the group's coordinator; `codeOf` finds the error that may redirect the call. */
  coordinator<Q, QI, R, RI>(
    group: string,
    api: Api<Q, QI, R, RI>,
    request: RequestFor<QI>,
    options: { readonly codeOf: (answer: R) => number; readonly maxVersion?: number },
  ): Promise<R> {
    const counted = this.#counted(request)
    return retrying(this.deadline, this.cluster, async () => {
      const { codeOf, ...requestOptions } = options
      const answer = await this.coordinators.call(group, api, counted, requestOptions)
      const code = codeOf(answer)
      if (movesCoordinator(code)) this.coordinators.forget(group)
      if (movesCoordinator(code) || code === errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
        expectNone(code, { group })
      return answer
    })
  }

  /** A request is built only when there is a connection to send it on. */
  #counted<QI>(request: RequestFor<QI>): RequestFor<QI> {
    let isFirst = true
    return (version) => {
      if (!isFirst) this.isRepeated = true
      isFirst = false
      return request(version)
    }
  }

  #repeat<Q, QI, R, RI>(
    link: () => BrokerLink,
    api: Api<Q, QI, R, RI>,
    request: RequestFor<QI>,
    check?: (answer: R) => void,
  ): Promise<R> {
    return retrying(this.deadline, this.cluster, async (attempt) => {
      if (attempt > 1) await this.cluster.refresh()
      const answer = await link().call(api, request)
      check?.(answer)
      return answer
    })
  }
}

/** Whether a retriable error says that no response came, and is not itself a broker's response. */
export function isSilence({ errno, code }: ActorlogError): boolean {
  return errno === undefined || code === 'REQUEST_TIMED_OUT' || code === 'NETWORK_EXCEPTION'
}
