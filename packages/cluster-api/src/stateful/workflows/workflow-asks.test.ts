// A stored answer goes only to the same question, in a step and in an entity's handler. In virtual time.

import { entity, type WorkflowStepContext, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'
import { ONE } from '../fixtures/workflows.ts'

t.setTimeout(300_000)

const ledger = entity('ledger', {
  ...ONE,
  state: () => ({ booked: [] as number[] }),
  on: { book: (s, invoice: number) => s.booked.push(invoice), booked: (s) => s.booked },
  handlers: { booked: { readOnly: true } },
})
const REFUSED = /The ask 'book' to ledger\/\w+ has other arguments .* idempotencyKey/

t.test('the asks of a step that is attempted again', async (t) => {
  type Way = (
    step: WorkflowStepContext,
    book: (invoice: number, key?: string) => Promise<number>,
  ) => Promise<unknown>
  const failFirst = ({ attempt }: WorkflowStepContext): void => {
    if (attempt === 1) throw new Error('the connection was reset')
  }
  const many = Array.from({ length: 502 }, (_, at) => at)
  const ways: Record<string, [Way, booked: number[], RegExp?]> = {
    rest: [(it, book) => book(it.attempt).then(() => failFirst(it)), [1], REFUSED],
    keyed: [(it, book) => book(it.attempt, `${it.attempt}`).then(() => failFirst(it)), [1, 2]],
    checkpoints: [
      async (it, book) => {
        for (let done = it.checkpoint ?? 0; done < 4; await it.saveCheckpoint(++done)) {
          await book(7)
          if (done === 2) failFirst(it)
        }
      },
      [7, 7, 7, 7],
    ],
    earlyCheckpoint: [
      async (it, book) => {
        for (let invoice = 1; invoice <= 4; invoice++) {
          await book(invoice)
          if (invoice === 3) failFirst(it)
          if (invoice === 1 && it.attempt === 2) await it.saveCheckpoint(1)
        }
      },
      [1, 2, 3, 4],
    ],
    reordered: [
      async (it, book) => {
        const late = it
          .entity(ledger, 'other')
          .ask.booked()
          .then(() => book(1))
        await Promise.all([late, it.attempt > 1 && book(2)])
        failFirst(it)
      },
      [1, 2],
    ],
    newFirst: [
      async (it, book) => {
        for (const invoice of it.attempt === 1 ? [1] : [2, 1]) await book(invoice)
        failFirst(it)
      },
      [1],
      REFUSED,
    ],
    many: [
      async (it, book) => {
        await Promise.all(many.slice(0, -1).map((each) => book(each)))
        await book(500 + it.attempt)
        failFirst(it)
      },
      many,
      /has other arguments/,
    ],
  }
  const flow = workflow('flow', {
    ...ONE,
    retry: { attempts: 2 },
    run() {
      return this.step('book', async (it) => {
        const book = (invoice: number, idempotencyKey?: string) =>
          it.entity(ledger, this.id).with({ idempotencyKey }).ask.book(invoice)
        await ways[this.id]?.[0](it, book)
      })
    },
  })
  await withSystem({ run: [flow, ledger] }, async ({ system }) => {
    for (const [id, [, booked, error]] of Object.entries(ways)) {
      await system.workflow(flow, id).start()
      t.match(
        await system.workflow(flow, id).result().then(String, String),
        error ?? 'undefined',
        id,
      )
      t.same(await system.entity(ledger, id).ask.booked(), booked, id)
    }
  })()
})

t.test("a handler's ask that holds the time fails by name, and is not applied twice", async (t) => {
  const order = entity('order', {
    ...ONE,
    on: {
      async pay() {
        await this.entity(ledger, 'a').ask.book(Date.now())
        if (this.attempt === 1) throw new Error('afterwards')
      },
    },
  })
  await withSystem({ run: [order, ledger] }, async ({ system, advance, events }) => {
    await system.entity(order, 'a').tell.pay()
    await advance('1m')
    t.equal((await system.entity(ledger, 'a').ask.booked()).length, 1)
    t.match(events.at(-1), { type: 'deadLetter', error: { message: REFUSED } })
  })()
})
