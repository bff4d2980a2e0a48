// A mailbox with a series of published messages.
import t from 'tap'
import { Envelope, Mailbox } from './mailbox.ts'

t.test('a series makes its messages only for their turn', async (t) => {
  const made: string[] = []
  const mailbox = new Mailbox()
  const place = Envelope.own('hear')
  const next = (how: string) => () => {
    made.push(how)
    return Envelope.own(`hear ${series.count--}`)
  }
  const series = { count: 3, take: next('taken'), takeUnread: next('unread') }
  place.series = series
  for (const envelope of [Envelope.own('tick'), place, Envelope.own('last')]) mailbox.push(envelope)
  const names = (envelopes: Envelope[]) => envelopes.map(({ message }) => message)
  t.same(names(mailbox.remove(({ message }) => message === 'tick')), ['tick'])
  t.equal(mailbox.shift()?.message, 'hear 3')
  t.same(names(mailbox.remove(() => true)), ['hear 2', 'hear 1', 'last'])
  t.same(made, ['taken', 'unread', 'unread'])
})
