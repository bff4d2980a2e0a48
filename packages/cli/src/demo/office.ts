// The slow part of `actorlog demo`, which fills the console's other pages: access rules, refunds with a schema and in
// transactions, an entity and a workflow.

import { setTimeout } from 'node:timers/promises'
import { type Client, topic } from '@actorlog/client'
import { codec } from '@actorlog/cluster-api/schemas'
import { entity, StatefulSystem, workflow } from '@actorlog/stateful-system'
import { nanoid } from 'nanoid'

const TICK_MS = 2_000
const CLOSE_MS = 500
const CUSTOMERS = ['ada', 'bob', 'eve', 'kim', 'lee']
const FIELDS = [
  { name: 'customer', type: 'string' },
  { name: 'amount', type: 'int' },
  { name: 'reason', type: 'string', default: 'damaged' },
]

const customer = entity('customer', {
  partitions: 2,
  retry: { attempts: 1 },
  state: () => ({ refunds: 0, credit: 0 }),
  on: {
    refund(state, amount: number) {
      if (amount > 95) throw new Error(`a refund of ${amount} needs a review`)
      state.refunds += 1
      state.credit += amount
    },
  },
})

const delivery = workflow('delivery', {
  partitions: 2,
  async run(order: number) {
    await this.step('pack', () => setTimeout(300, `parcel-${order}`))
    await this.step('book a courier', ({ attempt }) => {
      if (order % 3 === 0 && attempt === 1) throw new Error('the courier does not answer')
    })
    await this.receive('delivered', { timeout: '30s' }).catch(() => {})
    return 'delivered'
  },
})

export async function runOffice(
  client: Client,
  registry: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { admin } = client
  const rule = { principal: 'User:billing', resourceType: 'topic' } as const
  await admin.createAcls([
    { ...rule, operation: 'read', resourceName: 'orders' },
    { ...rule, operation: 'write', resourceName: 'payments' },
    { ...rule, operation: 'delete', resourceName: '*', permission: 'deny' },
  ])
  await admin.alterQuotas({ user: 'billing' }, { producer_byte_rate: 1_048_576 })
  const versionWith = (fields: readonly object[]) =>
    codec.avro({
      registry,
      subject: 'refunds-value',
      schema: { type: 'record', name: 'Refund', fields },
    })
  await versionWith(FIELDS.slice(0, 2)).prepareEncode?.()
  const refunds = topic('refunds', { key: codec.string, value: versionWith(FIELDS) })
  const producer = client.producer({ transactionalId: 'refunds' })
  const system = await StatefulSystem.start({ workers: 0, cluster: client })
  // The cluster may be gone by then, so it does not wait for its last commits.
  await using _closing = { [Symbol.asyncDispose]: () => system.close({ timeout: CLOSE_MS }) }
  // Its failures are there to be looked at in the console.
  system.watch(() => {})
  await Promise.all([system.run(customer), system.run(delivery)])
  for (let tick = 0; ; tick++) {
    const [name = '', amount] = [CUSTOMERS[tick % CUSTOMERS.length], 99 - ((tick * 37) % 97)]
    await system.entity(customer, name).tell.refund(amount)
    await system.workflow(delivery, nanoid(8)).start(tick)
    const transaction = await producer.transaction()
    await transaction.send(refunds, {
      key: name,
      value: { customer: name, amount, reason: 'damaged' },
    })
    await setTimeout(TICK_MS, undefined, { signal })
    await (tick % 4 === 0 ? transaction.abort() : transaction.commit())
  }
}
