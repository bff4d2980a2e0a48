// Which of the brokers' warnings reach a terminal.
import type { LogLine } from '@actorlog/telemetry'
import t from 'tap'
import { WarningFilter } from './warning-filter.ts'

function filtered(lines: readonly Partial<LogLine>[]) {
  const written: LogLine[] = []
  const filter = new WarningFilter((line) => written.push(line))
  const usual = { timestamp: 0, level: 'warn', event: 'e', message: 'm' } as const
  for (const line of lines) filter.pass({ ...usual, component: 'kafka.request.logger', ...line })
  filter.flush()
  filter.flush()
  return written.map(({ fields }) => fields)
}

t.test(
  'a warning that comes again, also on another connection or broker, is counted',
  async (t) => {
    const from = (peer: string, broker: number) => ({ fields: { client: 'shop', peer, broker } })
    const lines = [
      from('[::1]:1', 1),
      from('[::1]:2', 2),
      from('10.0.0.7:1', 1),
      from('[::1]:3', 1),
    ]
    t.same(filtered(lines), [
      lines[0]?.fields,
      lines[2]?.fields,
      { ...lines[3]?.fields, repeated: 2 },
    ])
  },
)

t.test("the cluster's own clients cause no warning, but an id hides no failed login", async (t) => {
  const fields = { client: 'actorlog-console' }
  t.same(filtered([{ fields }]), [])
  t.same(filtered([{ fields, component: 'kafka.network.Processor' }]), [fields])
})

t.test('errors are never held back', async (t) => {
  t.equal(filtered([{ level: 'error' }, { level: 'error' }]).length, 2)
})
