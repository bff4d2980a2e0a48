// Which columns may be totals.
import t from 'tap'
import { isSummable } from './found-totals.ts'

t.test("a relay's position is no total, but a sum with a similar name is", async (t) => {
  const positions = [
    'pos',
    'relay_pos',
    'outboxCursor',
    'watermark',
    'lsn',
    'last_sent',
    'position',
  ]
  const sums = ['pos_total', 'last_month', 'deposits', 'sent', 'amount']
  const isTotal = (name: string) => isSummable({ name, type: 'number', isGenerated: false })
  t.same([...positions, ...sums].filter(isTotal), sums)
})
