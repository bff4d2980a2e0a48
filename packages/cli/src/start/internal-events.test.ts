// What a kill prints.
import t from 'tap'
import { InternalEvents } from './internal-events.ts'

t.test(
  'an internal topic gets a line for each kind of change, another one for each partition',
  async (t) => {
    const lines: string[] = []
    const events = new InternalEvents(({ text, note = '' }) => lines.push(`${text} ${note}`.trim()))
    const add = (topic: string, count: number, type: 'isr' | 'election', more: object) => {
      for (let partition = 0; partition < count; partition++)
        events.add({
          type,
          timestamp: 0,
          text: `${topic}-${partition}`,
          detail: { topic, partition, ...more },
          ...more,
        })
    }
    add('__consumer_offsets', 50, 'isr', { note: 'healthy' })
    add('__consumer_offsets', 17, 'election', { to: 1 })
    add('__consumer_offsets', 50, 'isr', { note: 'under-replicated' })
    add('__transaction_state', 2, 'election', { to: -1 })
    add('__share_group_state', 1, 'election', { to: 1 })
    add('__consumer_offsets', 50, 'isr', { note: 'healthy' })
    add('orders', 2, 'election', { to: 1 })
    events.flush()
    t.same(lines, [
      'orders-0',
      'orders-1',
      '__consumer_offsets: 17 partitions with a new leader',
      '__consumer_offsets: 50 partitions under-replicated',
      '__transaction_state: 2 partitions without a leader',
      '__share_group_state-0',
      '__consumer_offsets: 50 partitions healthy',
    ])
  },
)
