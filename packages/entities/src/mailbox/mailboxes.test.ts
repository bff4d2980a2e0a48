// Mailboxes with little room, across changes of owner, against a list for each entity.
import { deepStrictEqual, ok } from 'node:assert/strict'
import { hashOf } from '@actorlog/io-node/byte-strings'
import { PartitionStore } from '@actorlog/stateful-engine/engine'
import t from 'tap'
import { type Mailbox, Mailboxes } from './mailboxes.ts'
import { SpilledMail } from './spilled-mail.ts'

const IDS = ['a', 'ab', 'b', 'é', 'c', 'd']

for (const concurrency of [1, 2, 4]) {
  t.test(`${concurrency} at a time: all messages, in their order`, async (t) => {
    let draws = concurrency * 1e6
    const pick = <Item>(items: readonly Item[]) =>
      items[(hashOf(`${draws++} draws`) >>> 8) % items.length]
    const store = new PartitionStore(undefined)
    const model = new Map(IDS.map((id) => [id, [] as number[]]))
    const fromHandlers = new Set<number>()
    let spilled = new SpilledMail(store, {})
    let mailboxes = new Mailboxes(store, spilled, concurrency)
    let running: Mailbox[] = []
    const begin = () => {
      for (let next = mailboxes.takeReady(); next; next = mailboxes.takeReady()) running.push(next)
    }
    const finish = (mailbox: Mailbox) => {
      const { id, sequence, envelope } = mailbox.first
      deepStrictEqual([sequence, envelope], [model.get(id)?.shift(), `m${sequence}`])
      running = running.filter((each) => each !== mailbox)
      mailboxes.finish(mailbox)
    }
    for (let sequence = 1; sequence <= 4000; sequence++) {
      const id = pick(IDS) ?? ''
      const waiting = model.get(id) ?? []
      const action = pick('tell tell tell ask finish finish finish finish remove move'.split(' '))
      if (action === 'tell' || action === 'ask') {
        const mail = {
          id,
          sequence,
          envelope: `m${sequence}`,
          attempts: 0,
          trace: undefined,
          time: 0,
        }
        mailboxes.add(mail, action === 'ask')
        waiting.push(sequence)
        if (action === 'ask') fromHandlers.add(sequence)
      } else if (action === 'move') {
        mailboxes.park()
        spilled = new SpilledMail(store, { spilled: spilled.count, spilledBytes: spilled.bytes })
        mailboxes = new Mailboxes(store, spilled, concurrency)
        running = []
      } else if (action === 'remove') {
        const chosen = pick(waiting.slice(1).filter((each) => fromHandlers.has(each)))
        if (chosen === undefined) continue
        deepStrictEqual(mailboxes.remove(id, chosen)?.sequence, chosen)
        waiting.splice(waiting.indexOf(chosen), 1)
      } else {
        const mailbox = pick(running)
        if (mailbox !== undefined) finish(mailbox)
      }
      const before = running.length
      const hadRoom = [...mailboxes.all].length < concurrency
      begin()
      if (hadRoom && running.length > before) ok(running.length <= concurrency)
      deepStrictEqual(mailboxes.count, [...model.values()].flat().length)
      for (const [id, waiting] of model)
        if (waiting.some((each) => fromHandlers.has(each))) ok(mailboxes.of(id), `${id} is asked`)
    }
    for (begin(); running[0] !== undefined; begin()) finish(running[0])
    t.same([...model.values()].flat(), [])
    t.same([store.range('', Infinity), spilled.count, spilled.bytes], [[], 0, 0])
  })
}

for (const sequences of [[2], [2, 3], [3, 2]]) {
  t.test(
    `a new owner finds the spilled messages ${sequences}, of which one was moved`,
    async (t) => {
      const store = new PartitionStore(undefined)
      const spilled = new SpilledMail(store, {})
      const mailboxes = new Mailboxes(store, spilled, 1)
      const mail = (sequence: number) => {
        return { id: 'a', sequence, envelope: 'm', attempts: 0, trace: undefined, time: 0 }
      }
      mailboxes.add(mail(1), false)
      for (const sequence of sequences) spilled.add(mail(sequence), false)
      const mailbox = mailboxes.takeReady()
      ok(mailbox)
      // As a timer that is overdue, and then a message that was sent before it.
      mailboxes.moveToFront(mailbox, sequences[0] ?? 0)
      mailboxes.moveToFront(mailbox, 1)
      mailboxes.finish(mailbox)
      mailboxes.park()
      t.same([mailbox.first.sequence, mailboxes.count], [sequences[0], sequences.length])
      const stored = { spilled: spilled.count, spilledBytes: spilled.bytes }
      const next = new Mailboxes(store, new SpilledMail(store, stored), 1)
      const handled = []
      for (let ready = next.takeReady(); ready; ready = next.takeReady()) {
        handled.push(ready.first.sequence)
        next.finish(ready)
      }
      t.same([handled, store.range('', Infinity)], [sequences.toSorted(), []])
    },
  )
}
