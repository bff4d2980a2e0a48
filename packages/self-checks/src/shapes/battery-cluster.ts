// The simulated cluster of a battery, whose faults are chosen while it runs and healed when the battery says so.
import { partitionOfId } from '@actorlog/bytes'
import { OFFSETS_TOPIC, type Plan, type PlannedFault } from '@actorlog/chaos/plan'
import type { InjectedFault, Waits } from '@actorlog/chaos-run/runner'
import { Administrator } from '@actorlog/simulator/clients'
import type { SimWorld } from '@actorlog/simulator/parts'
import { FaultInjector, Observer } from '@actorlog/simulator/parts'
import { History } from '@actorlog/simulator-checkers/history'

const HEALTHY_MS = 60_000
/** As long as a live run waits for an election that gives a fault its target. */
const TARGET_MS = 10_000

/** The cluster of one run. The caller lets time pass while it awaits a method. */
export class BatteryCluster {
  readonly #world: SimWorld
  readonly #waits: Waits
  readonly #active = new Set<FaultInjector>()

  constructor(world: SimWorld, waits: Waits) {
    this.#world = world
    this.#waits = waits
  }

  async start({ topics }: Plan): Promise<void> {
    const world = this.#world
    await world.boot()
    world.cluster.trouble()
    const observer = new Observer(world.clients.open(), world.cluster)
    await this.#waits.event<void>((done) => void observer.createTopics(topics, done))
    await this.#waits.until(() => this.#isHealthy, HEALTHY_MS)
    observer.close()
    const history = new History(
      () => world.kernel.nowUs,
      () => {},
    )
    const administrator = new Administrator(world.clients.open(), history, 'faults')
    world.administered = (request) => administrator.ask(request)
  }

  async inject(planned: PlannedFault, acted: (text: string) => void): Promise<InjectedFault> {
    const [world, waits] = [this.#world, this.#waits]
    const { forMs: _, ...fault } = planned
    const injector = new FaultInjector(world, [fault], () => {})
    await waits.until(() => world.cluster.partitions().every((it) => it.leader > 0), TARGET_MS)
    this.#findCoordinator(fault.target)
    this.#active.add(injector)
    await waits.event<void>((done) => world.later(0, () => done(injector.inject(fault))))
    acted(JSON.stringify(fault.target))
    const fired = (): number => injector.fired[0]?.count ?? 0
    return {
      hasFired: () => fired() > 0,
      heal: async () => {
        await this.#heal(injector)
        await waits.until(() => this.#isRunning, HEALTHY_MS)
        return fired()
      },
    }
  }

  /** Resolves to the reason if the cluster does not recover. */
  async healAll(): Promise<string | undefined> {
    for (const injector of this.#active) await this.#heal(injector)
    const isHealthy = await this.#waits.until(() => this.#isHealthy, HEALTHY_MS)
    return isHealthy ? undefined : 'the simulated cluster did not recover'
  }

  async advanceClocks(ms: number): Promise<() => unknown> {
    const { cluster, clocks } = this.#world
    const bends = cluster.brokers.map((id) => clocks.bend(`broker-${id}`, (now) => now + ms))
    return () => bends.map((remove) => remove())
  }

  /** The clients of the real library tell the world of no coordinator. */
  #findCoordinator(target: PlannedFault['target']): void {
    if (typeof target !== 'object' || !('coordinatorOf' in target)) return
    const [{ cluster }, { group }] = [this.#world, target.coordinatorOf]
    const { length } = cluster.partitions().filter(({ topic }) => topic === OFFSETS_TOPIC)
    const partition = cluster.partition(OFFSETS_TOPIC, partitionOfId(group, length))
    if (partition) cluster.coordinatorIs(group, partition.leader)
  }

  async #heal(injector: FaultInjector): Promise<void> {
    this.#active.delete(injector)
    await this.#waits.event<void>((done) => this.#world.later(0, () => done(injector.healAll())))
  }

  get #isRunning(): boolean {
    const { cluster, processes } = this.#world
    return cluster.brokers.every((id) => processes.state(id) === 'running')
  }

  get #isHealthy(): boolean {
    const { living, brokers } = this.#world.cluster
    const partitions = this.#world.cluster.partitions()
    return (
      this.#isRunning &&
      living.size === brokers.length &&
      partitions.every(({ leader, isr, replicas }) => leader > 0 && isr.length === replicas.length)
    )
  }
}
