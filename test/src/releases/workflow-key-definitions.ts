// Subscriptions that start an invoice for each month, across a release that has removed another `start`. Every step
// returns its key.
import { eventually } from '@actorlog/assert/eventually'
import type { System, WorkflowDefinition, workflow } from 'actorlog/actors'

/** The keys of each run's steps, by its id. */
export type StepKeys = Record<string, string[]>

/** The last month that each subscription has had in the release. Only `dee` began after the removal. */
const LEFT_AT = { ada: 4, bob: 5, cy: 6, dee: 2 }
const SURVEYED_MONTHS = 4
const LAST_MONTH = 9

/** The runs that the release has left open. */
export const OPEN_RUNS: readonly string[] = Object.entries(LEFT_AT).flatMap(([id, last]) => [
  id,
  ...monthsOf(1, last).map((month) => `${id}/${month}`),
])

/** The workflows of one system. */
export class Billing {
  readonly #system: System
  readonly #define: typeof workflow
  readonly #invoice: WorkflowDefinition<undefined, string[]>
  readonly #survey: WorkflowDefinition<undefined>

  constructor(system: System, define: typeof workflow) {
    this.#system = system
    this.#define = define
    this.#survey = define('survey', { partitions: 1, async run(_: undefined) {} })
    this.#invoice = define('invoice', {
      partitions: 1,
      keep: Number.POSITIVE_INFINITY,
      async run(_: undefined) {
        const charged = await this.step('charge', ({ key }) => key)
        await this.receive('paid')
        return [charged, await this.step('receipt', ({ key }) => key)]
      },
    })
  }

  /** `ada` has had no month since the removal, `bob` one, and `cy` another one after a restart. */
  async begin(): Promise<void> {
    const system = this.#system
    const [before, after] = [this.#subscription(true), this.#subscription(false)]
    await Promise.all([system.run(this.#invoice), system.run(this.#survey)])
    const surveyed = monthsOf(1, SURVEYED_MONTHS)
    await this.#deploy(before, { ada: surveyed, bob: surveyed, cy: surveyed })
    const { differences } = await system.checkWorkflow(after)
    await system.acceptWorkflow(
      after,
      differences.flatMap(({ id }) => id ?? []),
    )
    await this.#deploy(after, { bob: [5], cy: [5] })
    await this.#deploy(after, { cy: [6], dee: [1, 2] })
  }

  /** Renews each subscription up to the last month, with a restart on the way, and pays every invoice. */
  async finish(): Promise<StepKeys> {
    const system = this.#system
    const subscription = this.#subscription(false)
    await Promise.all([system.run(this.#invoice), system.run(this.#survey)])
    const left = Object.entries(LEFT_AT)
    await this.#deploy(subscription, Object.fromEntries(left.map(([id, last]) => [id, [last + 1]])))
    const rest = left.map(([id, last]) => [id, monthsOf(last + 2, LAST_MONTH)])
    await this.#deploy(subscription, Object.fromEntries(rest))
    await system.run(subscription)
    const keys: StepKeys = {}
    for (const [id] of left) {
      await system.workflow(subscription, id).signal('renewed', 'no more')
      keys[id] = await system.workflow(subscription, id).result()
      for (const month of monthsOf(1, LAST_MONTH)) {
        const invoice = system.workflow(this.#invoice, `${id}/${month}`)
        await invoice.signal('paid')
        keys[`${id}/${month}`] = await invoice.result()
      }
    }
    return keys
  }

  /** Runs the subscriptions until the invoices of these months wait for their payment. */
  async #deploy(
    subscription: WorkflowDefinition<undefined>,
    months: Record<string, number[]>,
  ): Promise<void> {
    const system = this.#system
    const job = await system.run(subscription)
    for (const [id, own] of Object.entries(months))
      for (const month of own) {
        const run = system.workflow(subscription, id)
        if (month === 1) await run.start(undefined)
        await run.signal('renewed', month)
        const invoice = system.workflow(this.#invoice, `${id}/${month}`)
        const waits = async (): Promise<boolean> => (await invoice.status()).status === 'waiting'
        await eventually(waits, { what: `the invoice ${id}/${month} waits` })
      }
    await job.close()
  }

  #subscription(hasSurvey: boolean): WorkflowDefinition<undefined, string[]> {
    const [invoice, survey] = [this.#invoice, this.#survey]
    return this.#define('subscription', {
      partitions: 1,
      keep: Number.POSITIVE_INFINITY,
      async run(_: undefined) {
        const keys: string[] = []
        for (;;) {
          const month = await this.receive('renewed')
          if (month === 'no more') return keys
          keys.push(await this.step('extend', ({ key }) => key))
          void this.workflow(invoice, `${this.id}/${month}`).start(undefined)
          if (hasSurvey) void this.workflow(survey, `${this.id}/${month}`).start(undefined)
        }
      },
    })
  }
}

function monthsOf(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, at) => first + at)
}
