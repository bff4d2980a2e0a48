// The facts and the history of one test, from the containers that have run during that test.

import { ContainerOutcomes, type ContainerSummary } from '@actorlog/cli/exec'
import type { FactsSource, TestFacts } from '@actorlog/cluster-history/facts'

/** The broker of a container that exists. */
export interface MarkedBroker {
  readonly container: string
  mark(): Promise<void>
  sinceMark(): Promise<ContainerSummary>
}

/** A test often removes its container before anybody knows that the test has failed. */
export class ContainerFacts implements FactsSource {
  readonly #brokers = new Set<MarkedBroker>()
  #removed = new ContainerOutcomes()

  add(broker: MarkedBroker): void {
    this.#brokers.add(broker)
  }

  async remove(broker: MarkedBroker): Promise<void> {
    this.#removed.add(broker.container, await broker.sinceMark())
    this.#brokers.delete(broker)
  }

  async mark(): Promise<void> {
    this.#removed = new ContainerOutcomes()
    await Promise.all([...this.#brokers].map((broker) => broker.mark()))
  }

  async read(): Promise<TestFacts> {
    const all = this.#removed.copy()
    for (const broker of [...this.#brokers]) all.add(broker.container, await broker.sinceMark())
    return { outcome: all.total, history: all.history }
  }
}
