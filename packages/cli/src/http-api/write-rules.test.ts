// An edit under a record's own schema is refused if a rule would have to run, as every other write with a schema is.

import { Readable } from 'node:stream'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runAttended } from '../testing/command-in-process.ts'

const cluster = await Cluster.start({ port: 'auto', console: true, schemaRegistry: true })
t.teardown(() => cluster.close())
const registry = cluster.schemaRegistryUrl
const [base, token] = (cluster.consoleUrl ?? '').split('#token=')
const RULE = { name: 'pii', kind: 'TRANSFORM', type: 'ENCRYPT', mode: 'WRITEREAD', tags: ['PII'] }
const CARD = '"4111 1111"'

async function register(subject: string, domainRules: readonly object[]): Promise<number> {
  const response = await fetch(`${registry}/subjects/${subject}/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"', ruleSet: { domainRules } }),
  })
  return JSON.parse(await response.text()).id
}

/** What the console and the command answer to an edit of a new record in `from`. */
async function edited(id: number, from: string, topic: string): Promise<string[]> {
  const value = Uint8Array.of(0, 0, 0, 0, id, 2, 0x78)
  const { partition, offset } = await cluster.producer().send(from, { value })
  const response = await fetch(`${base}v1/console/records/resend`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
    body: JSON.stringify({
      topic,
      original: { topic: from, partition, offset: String(offset) },
      value: { json: CARD, keepsSchema: true },
      headers: [],
    }),
  })
  const { code, stderr } = await runAttended(
    { stdin: Readable.from([Buffer.from(CARD)]), interrupted: new AbortController().signal },
    [
      ...['produce', topic, '--resend', `${from}:${partition}:${offset}`, '--file', '-'],
      ...['--keep-schema', 'value', '-b', cluster.bootstrapServers, '--schema-registry', registry],
    ],
  )
  return [response.ok ? 'sent' : await response.text(), code === 0 ? 'sent' : stderr]
}

t.test("a rule of the record's schema, or of the topic's subject, refuses the edit", async (t) => {
  const refused = Array(2).fill(/the rule 'pii' of the type ENCRYPT/)
  const [encrypted, plain] = [await register('Card', [RULE]), await register('orders-value', [])]
  t.match(await edited(encrypted, 'cards', 'cards'), refused)
  t.same(await edited(plain, 'orders', 'orders'), ['sent', 'sent'])
  t.same(await edited(plain, 'orders', 'cards'), ['sent', 'sent'], 'a topic without a subject')
  await register('orders-value', [RULE])
  t.match(await edited(plain, 'letters', 'orders'), refused, 'a rule of a later version')
})
