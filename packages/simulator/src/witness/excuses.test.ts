// The bounds of an excuse: topic id, broker, offsets and time.
import t from 'tap'
import { Excuses } from './excuses.ts'

const place = { topicId: 'A', partition: 0 }
const range = (fromOffset: number, toOffset: number) => ({ fromOffset, toOffset })

t.test('a loss is excused from its offset on, until the replicas agree', async (t) => {
  const excuses = new Excuses()
  excuses.lost(place, 10)
  t.ok(excuses.covers(place, range(10, 12)))
  t.notOk(excuses.covers(place, range(5, 10)))
  t.notOk(excuses.covers({ ...place, topicId: 'B' }, range(10, 12)))
  excuses.expire(() => undefined)
  t.equal(excuses.exemption(place), 'whole')
  excuses.expire(() => ({ endOffset: 20, absent: [3] }))
  excuses.opened(place, 2)
  t.notOk(excuses.covers(place, range(10, 12)))
  excuses.opened(place, 3)
  t.ok(excuses.covers(place, range(10, 12)), 'a broker that was down has the old log')
})

t.test(
  'a power failure excuses one replica, and damage the offsets that it can reach',
  async (t) => {
    const excuses = new Excuses()
    excuses.lacks(place, 2)
    t.ok(excuses.covers(place, { ...range(0, 5), lacking: 2 }))
    t.notOk(excuses.covers(place, { ...range(0, 5), lacking: 1 }))
    excuses.damaged(place)
    excuses.expire(() => ({ endOffset: 20, absent: [] }))
    t.equal(excuses.exemption(place), 'some offsets')
    t.notOk(excuses.covers(place, { ...range(21, 25), lacking: 2 }))
    t.ok(excuses.covers(place, range(7, 25)))
  },
)
