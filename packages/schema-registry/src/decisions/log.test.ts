// Registries that race on one topic, with late, repeated and split writes and with compaction, agree on every answer.
import { searchSize } from '@actorlog/assert/long-tests'
import * as fc from 'fast-check'
import t from 'tap'
import { RegistryError } from '../api.ts'
import { deleteSubject } from './delete.ts'
import { SchemasLog } from './log.ts'
import type { SchemasRecord } from './records.ts'
import { register } from './register.ts'
import { setConfig } from './settings.ts'
import type { Decision, RegistryState } from './state.ts'

type Entry = { record: SchemasRecord; stamp: string | undefined }

const replayed = (entries: readonly Entry[]) => {
  const log = new SchemasLog()
  for (const { record, stamp } of entries) log.replay(record, stamp)
  return log
}
const contentOf = ({ state }: SchemasLog) =>
  JSON.stringify([
    state
      .subjects(true)
      .map((it) =>
        state
          .versions(it, true)
          .map(({ id, version, schema, deleted }) => [it, id, version, schema, deleted]),
      ),
    state.configOf('a'),
    state.configOf('b'),
  ])
const compacted = (entries: readonly Entry[]) =>
  entries.filter(
    (it, at) =>
      it.record.value !== null &&
      entries.findLastIndex((x) => x.record.key === it.record.key) === at,
  )

t.test('an answered id names one schema for ever, and every replay agrees', async (t) => {
  const step = fc.record({ kind: fc.nat(11), subject: fc.constantFrom('a', 'b'), pick: fc.nat(20) })
  let rejections = 0
  const property = fc.property(fc.array(step, { minLength: 30, maxLength: 80 }), (steps) => {
    const running = new SchemasLog()
    let topic: Entry[] = []
    const ids = new Map<number, string>()
    const flying: { entries: Entry[]; sent: number; keys: Set<string>; reply: unknown }[] = []
    const append = (entry: Entry) => {
      topic.push(entry)
      return running.replay(entry.record, entry.stamp)
    }
    const decide = (decision: (state: RegistryState) => Decision<unknown>) => {
      // A registry that has just started decides, while the one that always ran judges.
      const fresh = replayed(topic)
      if (contentOf(fresh) !== contentOf(running)) throw new Error('a new registry disagrees')
      try {
        const { records, reply } = fresh.isMidWrite
          ? { records: [], reply: undefined }
          : decision(fresh.state)
        const { stamp, records: all } = fresh.isMidWrite ? fresh.fence() : fresh.stamped(records)
        const entries = all.map((record) => ({ record, stamp }))
        if (all.length > 0)
          flying.push({ entries, sent: 0, keys: new Set(all.map((it) => it.key)), reply })
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
      }
    }
    for (const [at, { kind, subject, pick }] of steps.entries()) {
      const schema = JSON.stringify({ title: `${at}` })
      const write = flying.at(-1 - (pick % Math.min(flying.length, pick > 17 ? 20 : 2)))
      if (kind < 2)
        decide((state) => register(state, subject, { schemaType: 'JSON', schema, references: [] }))
      else if (kind === 2)
        decide((state) =>
          deleteSubject(state, subject, state.versions(subject, false).length === 0),
        )
      else if (kind === 3)
        decide((state) =>
          setConfig(state, subject, { compatibilityLevel: pick % 2 ? 'FULL' : 'NONE' }),
        )
      else if (kind === 4) {
        const repair = running.stamped([])
        for (const record of repair.records) append({ record, stamp: repair.stamp })
        topic = compacted(topic)
        const unstamped = replayed(topic.map(({ record }) => ({ record, stamp: undefined })))
        if (contentOf(unstamped) !== contentOf(running))
          throw new Error('a reader without stamps disagrees')
      } else if (write !== undefined) {
        const entry = write.entries[write.sent++ % write.entries.length]
        if (entry === undefined) throw new Error('an empty write')
        if (append(entry)) write.keys.delete(entry.record.key)
        else rejections += 1
        const { id, schema: text } = Object(write.reply)
        if (write.keys.size > 0 || id === undefined) continue
        if ((ids.get(id) ?? text) !== text) throw new Error(`id ${id} was given twice`)
        ids.set(id, text)
      }
    }
    decide(() => ({ records: [], reply: undefined }))
  })
  await fc.assert(property, { endOnFailure: true, numRuns: searchSize(200, 4_000) })
  t.ok(rejections > 100, `${rejections} records were rejected`)
})

t.test("records of Confluent's registry are read", async (t) => {
  const version = (number: number, id: number): [object, object] => [
    { keytype: 'SCHEMA', subject: 's', version: number, magic: 1 },
    { subject: 's', version: number, id, schema: '{"type": "int"}', deleted: false },
  ]
  const records: [object, object | null][] = [
    [{ keytype: 'NOOP', magic: 0 }, null],
    version(1, 7),
    [
      { keytype: 'DELETE_SUBJECT', subject: 's', magic: 0 },
      { subject: 's', version: 1 },
    ],
    version(2, 3),
    [{ keytype: 'CONFIG', subject: null, magic: 0 }, { compatibilityLevel: 'FULL' }],
    [
      { keytype: 'MODE', subject: 't', magic: 0 },
      { subject: 't', mode: 'IMPORT' },
    ],
  ]
  const log = replayed(
    records.map(([key, value]) => ({
      record: { key: JSON.stringify(key), value: value && JSON.stringify(value) },
      stamp: undefined,
    })),
  )
  const { state } = log
  t.match(state.versions('s', true), [
    { id: 7, deleted: true },
    { id: 3, deleted: false },
  ])
  t.same([state.configOf('s').compatibilityLevel, state.modeOf('t')], ['FULL', 'IMPORT'])
  t.match(register(state, 's', { schemaType: 'AVRO', schema: '"int"', references: [] }), {
    records: { length: 0 },
    reply: { id: 3 },
  })
  t.same(register(state, 'n', { schemaType: 'AVRO', schema: '"long"', references: [] }).records, [
    {
      key: '{"keytype":"SCHEMA","subject":"n","version":1,"magic":1}',
      value: '{"subject":"n","version":1,"id":8,"schema":"\\"long\\"","deleted":false}',
    },
  ])
  const [twinKey, twin] = version(9, 3)
  const value = JSON.stringify({ ...twin, schema: '"long"' })
  t.throws(() => log.replay({ key: JSON.stringify(twinKey), value }, undefined), /id 3 names/)
  t.match(state.withId('', 3), { length: 1, 0: { version: 2 } })
  log.replay(
    { key: '{"keytype":"CLEAR_SUBJECT","subject":"s","magic":0}', value: '{"subject":"s"}' },
    undefined,
  )
  t.same(state.withId('', 7), [])
  const other = '{"keytype":"SCHEMA","subject":":.x:s","version":1}'
  log.replay({ key: other, value }, undefined)
  t.match(state.withId(':.x:', 3), [{ schema: '"long"' }], 'a context has ids of its own')
  const key = '{"keytype":"SCHEMA","subject":"x","version":1,"magic":1}'
  t.throws(() => log.replay({ key, value: '{"id":40,"schemaType":"XML"}' }, undefined))
  t.equal(state.maxId(''), 40, 'the id of a skipped schema is not given again')
})
