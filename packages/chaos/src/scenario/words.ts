// Scenarios in TypeScript: every function returns the same plain data as YAML, so that both are equally capable.
import type { Duration } from '@actorlog/client/duration'
import type {
  BrokersTarget,
  BrokerTarget,
  CallTarget,
  ClientTarget,
  DiskTarget,
  LinkTarget,
} from '../plan/target.ts'
import type {
  FaultWords,
  Scenario,
  ScenarioFault,
  ScenarioMoment,
  ScenarioParams,
  ScenarioTrigger,
  ScenarioWorkload,
} from './scenario.ts'

/** A fault by id or name: `fault('kill', target.leaderOf('orders', 0))`. */
export function fault(
  kind: string,
  target?: FaultWords['target'],
  params?: ScenarioParams,
): FaultWords {
  return {
    kind,
    ...(target === undefined ? {} : { target }),
    ...(params === undefined ? {} : { params }),
  }
}

/** A workload by name: `workload('queue', { rate: 20 })`. */
export function workload(kind: string, params?: ScenarioParams): ScenarioWorkload {
  return params === undefined ? { kind } : { kind, params }
}

/** The target of a fault. Resolved when it begins. */
export const target: {
  /** Chooses the broker with this id. */
  broker(broker: number): BrokerTarget
  /** Chooses the leader of a partition. */
  leaderOf(topic: string, partition: number): BrokerTarget
  /** Chooses a follower of a partition. `nth` counts from 0, the default, in the order of the replicas. */
  followerOf(topic: string, partition: number, nth?: number): BrokerTarget
  /** Chooses the active controller. */
  controller(): BrokerTarget
  /** Chooses the coordinator of a group. */
  coordinatorOf(group: string): BrokerTarget
  /** Chooses a broker at random. */
  any(): BrokerTarget
  /** Chooses the broker that reached the place which the fault was waiting for. */
  there(): BrokerTarget
  /** Chooses all brokers. */
  all(): BrokersTarget
  /** Chooses a minority of the brokers. */
  minority(): BrokersTarget
  /** Chooses a majority of the brokers. */
  majority(): BrokersTarget
  /** Chooses these brokers together. */
  several(...brokers: readonly BrokerTarget[]): BrokersTarget
  /** Chooses the links between two ends, in both directions unless `isOneWay` is true. */
  links(
    from: LinkTarget['from'],
    to: LinkTarget['to'],
    isOneWay?: boolean,
  ): {
    /** The links that were chosen. */
    links: LinkTarget
  }
  /** Chooses the disks of brokers, or only some of their files. */
  disk(disk: BrokersTarget, files?: Omit<DiskTarget, 'disk'>): DiskTarget
  /** Chooses the requests of an API such as `Produce`, or only some of them. */
  calls(
    api: string,
    only?: Omit<CallTarget, 'api'>,
  ): {
    /** The requests that were chosen. */
    calls: CallTarget
  }
  /** Chooses a client of the workload by its number, or at random. */
  client(client: number | 'any'): ClientTarget
} = {
  broker: (broker) => ({ broker }),
  leaderOf: (topic, partition) => ({ leaderOf: [topic, partition] }),
  followerOf: (topic, partition, nth = 0) => ({ followerOf: [topic, partition, nth] }),
  controller: () => ({ controller: true }),
  coordinatorOf: (group) => ({ coordinatorOf: { group } }),
  any: () => ({ any: 'broker' }),
  there: () => ({ there: true }),
  all: () => ({ all: 'brokers' }),
  minority: () => ({ minority: true }),
  majority: () => ({ majority: true }),
  several: (...several) => ({ several }),
  links: (from, to, isOneWay) => ({
    links: isOneWay === undefined ? { from, to } : { from, to, isOneWay },
  }),
  disk: (disk, files) => ({ ...files, disk }),
  calls: (api, only) => ({ calls: { ...only, api } }),
  client: (client) => ({ client }),
}

/** Events that trigger a fault. */
export const when: {
  /** Waits until a broker reaches a place in its code for the `nth` time, by default the first. */
  place(place: string, nth?: number): ScenarioTrigger
  /** Waits for the `nth` operation of a client with this outcome, by default the first. */
  operation(operation: string, outcome: 'ok' | 'fail' | 'info', nth?: number): ScenarioTrigger
} = {
  place: (place, nth = 1) => ({ place, nth }),
  operation: (operation, outcome, nth = 1) => ({ operation, outcome, nth }),
}

type Every = Pick<ScenarioMoment, 'from' | 'until' | 'maxOverlap' | 'for'>
type Lasting = Pick<ScenarioMoment, 'for'>

/** A list of faults; each call returns a longer one. */
export class FaultList {
  /** The faults so far, as in a scenario file. */
  readonly faults: readonly ScenarioFault[]

  constructor(faults: readonly ScenarioFault[] = []) {
    this.faults = faults
  }

  /** Begins at this virtual time, and ends after `for`. */
  at(at: Duration, what: FaultWords, lasting: Lasting = {}): FaultList {
    return new FaultList([...this.faults, { ...what, ...lasting, at }])
  }

  /** Recurs every `'8s'`, or at random intervals of `'8s±4s'`; with several faults, one is drawn each time. */
  every(
    every: string | Duration,
    what: FaultWords | readonly FaultWords[],
    options: Every = {},
  ): FaultList {
    const words = 'kind' in what ? what : { oneOf: what }
    return new FaultList([...this.faults, { ...words, ...options, every }])
  }

  /** Begins at an event: `when.place('isr.shrink')`, `when.operation('send', 'ok', 40)`. */
  on(on: ScenarioTrigger, what: FaultWords, lasting: Lasting = {}): FaultList {
    return new FaultList([...this.faults, { ...what, ...lasting, on }])
  }
}

/** An empty list of faults: `faults().at('5s', fault('kill'), { for: '3s' })`. */
export function faults(): FaultList {
  return new FaultList()
}

/** A scenario, with its faults as a `FaultList` or as data. */
export function scenario(
  words: Omit<Scenario, 'faults'> & {
    /** The faults, as the result of `faults()` or as in a scenario file. */
    readonly faults?: FaultList | readonly ScenarioFault[]
  },
): Scenario {
  const { faults: given, ...rest } = words
  if (given === undefined) return rest
  return { ...rest, faults: given instanceof FaultList ? given.faults : given }
}
