// The guesses for a topic that no request names.
import t from 'tap'
import { namedTopics } from './named-topics.ts'

t.test('topics are found in the command, the variables and the Go source', async (t) => {
  const cwd = t.testdir({
    'main.go':
      'w := &kafka.Writer{Topic: "invoices"}\r\nconst deadTopic = "orders.dlq"\nlog("no topic", err)',
    'main_test.go': 'Topic: "test"',
    vendor: { 'client.go': 'Topic: "example"' },
  })
  const command = ['./relay', '--out-topic', 'mails', '--topic=audit', '--port', '80']
  t.same(Object.fromEntries(await namedTopics(command, { OUT_TOPIC: 'events', NAME: 'x' }, cwd)), {
    mails: 'the command',
    audit: 'the command',
    events: 'the variable OUT_TOPIC',
    invoices: 'main.go',
    'orders.dlq': 'main.go',
  })
})
