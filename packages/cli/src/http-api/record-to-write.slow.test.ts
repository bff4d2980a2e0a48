// Produce and Send again, with arbitrary bytes and edits: the request and its command both write the original, except
// for what was changed.

import { deepStrictEqual } from 'node:assert'
import { Readable } from 'node:stream'
import { Cluster } from '@actorlog/cluster-api'
import type { RecordView } from '@actorlog/console'
import { decideWrite, editorOf, type Part, type RecordDraft } from '@actorlog/console/record-draft'
import { fromJson } from '@actorlog/operations/records'
import * as fc from 'fast-check'
import t from 'tap'
import { runAttended } from '../testing/command-in-process.ts'

const cluster = await Cluster.start({ brokers: 1, port: 'auto', console: true })
t.teardown(() => cluster.close())
await cluster.admin.createTopics({ name: 'orders', partitions: 5 })
const producer = cluster.producer()
const [base, token] = (cluster.consoleUrl ?? '').split('#token=')

type Place = { readonly partition: number; readonly offset: number | bigint }

async function post<Result>(path: string, body: object): Promise<Result> {
  const response = await fetch(`${base}v1/console/${path}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
    body: JSON.stringify(body),
  })
  const text = await response.text()
  if (!response.ok) throw new Error(text)
  return JSON.parse(text)
}

const viewAt = ({ partition, offset }: Place): Promise<RecordView> =>
  post('records/get', { topic: 'orders', partition, offset: String(offset) })

async function byCommand(flags: readonly string[], input: string): Promise<Place> {
  const { stdout, stderr, code } = await runAttended(
    { stdin: Readable.from([Buffer.from(input)]), interrupted: new AbortController().signal },
    ['produce', 'orders', ...flags, '--json', '-b', cluster.bootstrapServers],
  )
  if (code !== 0) throw new Error(stderr)
  return JSON.parse(stdout)
}

const hex = (bytes: Uint8Array | null | undefined): string | null =>
  bytes ? Buffer.from(bytes).toString('hex') : null
const unit = fc.constantFrom(...'a é😀\r\n\t\0\ufeff\ufffd\'"\\-:={')
const text = fc.string({ unit, maxLength: 8 })
const bytes = fc.oneof(
  fc.uint8Array({ maxLength: 12 }),
  text.map((it) => Buffer.from(it)),
)
const part = fc.option(bytes, { freq: 6 })
const name = fc.constantFrom('a', 'ce:id', '-b')
/** Replaces some characters of a text, or some bytes of binary data. */
const edit = fc.option(fc.tuple(fc.nat(8), fc.nat(12), text), { nil: undefined, freq: 3 })
const stored = fc.record({
  key: part,
  value: part,
  partition: fc.nat(4),
  headers: fc.array(fc.tuple(name, part), { maxLength: 3 }),
})
const changes = fc.record({
  key: edit,
  value: edit,
  isTombstone: fc.nat(4).map((it) => it === 0),
  partition: fc.option(fc.nat(4), { nil: undefined, freq: 2 }),
  headers: fc.array(fc.tuple(name, text), { maxLength: 2 }),
  removes: fc.boolean(),
})

t.test('a record keeps all that was not changed', async (t) => {
  const property = fc.property(fc.option(stored, { freq: 4 }), changes, async (before, change) => {
    const original = before ? await viewAt(await producer.send('orders', before)) : undefined
    const removedHeaders = change.removes
      ? (before?.headers ?? []).slice(0, 1).map(([it]) => it)
      : []
    const blank: RecordDraft = {
      ...{ ...change, original, removedHeaders, topic: 'orders' },
      ...{ texts: {}, subjects: {}, formats: {}, topicSubjects: {} },
    }
    const edited = (part: Part): { text?: string; bytes: Uint8Array | null } => {
      const [old, splice] = [before?.[part] ?? null, change[part]]
      if (splice === undefined) return { bytes: old }
      const [at, removed, typed] = splice
      const editor = editorOf(blank, part)
      if (editor.form === 'text') {
        const text = [...editor.text].toSpliced(at, removed, typed).join('')
        return { text, bytes: Buffer.from(text) }
      }
      const bytes = Buffer.from([...(old ?? [])].toSpliced(at, removed, ...Buffer.from(typed)))
      return { text: bytes.toString('hex'), bytes }
    }
    const [key, value] = [edited('key'), edited('value')]
    const decision = decideWrite({ ...blank, texts: { key: key.text, value: value.text } })
    if ('problem' in decision || !decision.command) throw new Error(JSON.stringify(decision))

    const gone = [...removedHeaders, ...change.headers.map(([it]) => it)]
    const expected = {
      key: key.text === '' && before?.key?.length !== 0 ? null : hex(key.bytes),
      value: change.isTombstone ? null : (hex(value.bytes) ?? ''),
      headers: [
        ...(before?.headers ?? []).filter(([it]) => !gone.includes(it)),
        ...change.headers.map(([name, text]) => [name, Buffer.from(text)] as const),
      ].map(([name, bytes]) => [name, hex(bytes)]),
    }
    const { flags, input = '', isLine } = decision.command
    for (const place of [
      await post<Place>(original ? 'records/resend' : 'records', decision.write),
      await byCommand(flags, isLine ? `${input}\n` : input),
    ]) {
      const view = await viewAt(place)
      deepStrictEqual(
        {
          key: hex(fromJson(view.key)),
          value: hex(fromJson(view.value)),
          headers: view.headers.map((it) => [it.key, hex(fromJson(it.value))]),
        },
        expected,
      )
      const kept = hex(before?.key) === expected.key ? before?.partition : undefined
      deepStrictEqual(place.partition, change.partition ?? kept ?? place.partition)
    }
  })
  await t.resolves(fc.assert(property, { numRuns: 60 }))
})
