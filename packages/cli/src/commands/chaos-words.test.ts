// The arguments of `actorlog chaos` mean what they say, or are refused.

import t from 'tap'
import { brokerId, bytesPerSecond, linkEnds, paramsOf, shareOf, targetOf } from './chaos-words.ts'

t.test('links, shares, rates and parameters', async (t) => {
  t.same(linkEnds(['1:clients'], '', brokerId), [1, 'clients'])
  t.same(linkEnds(['1', '2'], '', brokerId), [1, 2])
  t.same(['10%', '0.5', '100%'].map(shareOf), [0.1, 0.5, 1])
  t.same(['1mb/s', '64K', '500'].map(bytesPerSecond), [1_048_576, 65_536, 500])
  t.same(paramsOf(['ms=5', 'rate=5%', 'is=true', 'gapMs=2s']), {
    ms: 5,
    rate: 0.05,
    is: true,
    gapMs: '2s',
  })
  for (const words of [['1'], ['1', '1'], ['1:2:3'], ['1', 'x']])
    t.throws(() => linkEnds(words, '', brokerId))
  for (const word of ['10', '101%', '', 'x']) t.throws(() => shareOf(word), /a share is/)
  for (const word of ['0', 'fast', '1tb']) t.throws(() => bytesPerSecond(word), /a rate is/)
  t.throws(() => paramsOf(['ms']), /name=value/)
})

t.test('a target is read by what the kind acts on', async (t) => {
  t.equal(targetOf('brokers', '2', {}), 'broker-2')
  t.same(targetOf('links', 'controller', {}), { links: { from: 'controller', to: 'all' } })
  t.same(targetOf('links', '1:clients', {}), { links: { from: 'broker-1', to: 'clients' } })
  t.same(targetOf('disks', '3', { topic: 'orders' }), { disk: 'broker-3', topic: 'orders' })
  t.match(targetOf('calls', 'Fetch', { broker: '2' }), {
    calls: { api: 'Fetch', broker: 'broker-2' },
  })
  t.throws(() => targetOf('brokers', '2', { topic: 'orders' }), /--topic is for/)
  t.throws(() => targetOf('links', '{', {}), /not valid JSON/)
})
