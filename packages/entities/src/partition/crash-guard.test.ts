// Processes that a message ends, one after the other, with what their commits leave to the next.

import { PartitionStore } from '@actorlog/stateful-engine/engine'
import type { Task } from '@actorlog/stateful-engine/program'
import t from 'tap'
import { Mailboxes } from '../mailbox/mailboxes.ts'
import { SpilledMail } from '../mailbox/spilled-mail.ts'
import type { Crashes } from '../store/records.ts'
import { CrashGuard } from './crash-guard.ts'

/** Each message has its own entity. `fatal` ends the process; `slow` ones run until nothing else can. */
function crashLoop(count: number, fatal: number, slow: readonly number[]) {
  let committed = { crashes: undefined as Crashes | undefined, done: new Set<number>() }
  const refused: number[] = []
  let ends = 0
  const live = (): boolean => {
    const done = new Set(committed.done)
    const waiting: ((outcome: string) => void)[] = []
    const task = {
      thread: { data: { systemId: `process ${ends}` } },
      signal: new AbortController().signal,
      client: { doors: { clock: { now: () => 0 } } },
      afterCommit: (then: () => void) => waiting.push(then),
      wake() {},
    }
    const store = new PartitionStore(undefined)
    const mailboxes = new Mailboxes(store, new SpilledMail(store, {}), count)
    for (let sequence = 1; sequence <= count; sequence++) {
      const mail = { id: `${sequence}`, sequence, envelope: '', attempts: 0, trace: undefined }
      if (!done.has(sequence)) mailboxes.add({ ...mail, time: 0 }, false)
    }
    const guard = new CrashGuard(task as unknown as Task, mailboxes, committed.crashes)
    const running: number[] = []
    const end = (sequence: number) => {
      guard.ended(sequence)
      done.add(sequence)
    }
    while (done.size < count) {
      const mailbox = guard.isBlocked ? undefined : mailboxes.takeReady()
      const sequence = mailbox?.first.sequence ?? 0
      if (mailbox === undefined) {
        if (!guard.isBlocked) running.splice(0).forEach(end)
        committed = { crashes: guard.stored, done: new Set(done) }
        for (const then of waiting.splice(0)) then('committed')
      } else if (guard.refusal(mailbox, 'kind', 'handler') !== undefined) {
        refused.push(sequence)
        end(sequence)
      } else if (guard.admits(mailbox, false)) {
        if (sequence === fatal) return false
        if (slow.includes(sequence)) running.push(sequence)
        else end(sequence)
      }
    }
    return true
  }
  while (ends < 20 && !live()) ends++
  return { ends, refused }
}

t.test('only the message that ends its process is refused', async (t) => {
  t.same(crashLoop(1, 1, []), { ends: 5, refused: [1] })
  t.same(crashLoop(500, 400, []), { ends: 5, refused: [400] })
  t.same(crashLoop(50, 40, [3, 39]), { ends: 5, refused: [40] }, 'not those that run beside it')
  t.same(crashLoop(50, 0, [3]), { ends: 0, refused: [] })
})
