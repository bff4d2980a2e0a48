// The log of a handler's asks stays within its room, and never forgets that one was sent.
import t from 'tap'
import { askName, isAskLog, SentAsks } from './ask-log.ts'

t.test('what has no room is known to have been sent', async (t) => {
  const sent = {}
  const first = new SentAsks(sent, 200)
  const names = Array.from({ length: 20 }, (_, at) => askName('wallet/ada', at))
  for (const name of names) {
    t.equal(first.get(name), undefined)
    first.sending(name, 5)
    first.set(name, { answer: name === names[1] ? 'R'.repeat(200) : 'R1' })
  }
  t.ok(JSON.stringify(sent).length < 230)
  const again = new SentAsks(sent, 200)
  again.sending(names[1] ?? '', 9)
  t.same(again.get(names[0] ?? ''), { answer: 'R1' })
  t.same(
    [1, 19].map((at) => again.get(names[at] ?? '')?.sentAt),
    [5, 5],
  )
})

t.test('a log from a record is checked', async (t) => {
  const log = { scope: 's', attempts: 1, made: [[1, null]], sent: { a: { answer: 'R' } } }
  t.ok(isAskLog({ ...log, sent: { a: { askLog: log } } }))
  const wrong = [{ scope: 1 }, { made: [1] }, { sent: null }, { sent: { a: { askLog: {} } } }]
  t.same(
    wrong.filter((it) => isAskLog({ ...log, ...it })),
    [],
  )
})
