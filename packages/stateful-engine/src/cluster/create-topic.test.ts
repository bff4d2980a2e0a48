// Our topics under the policies of hosted services, and with settings that somebody else has chosen.
import { ActorlogError, type NewTopic } from '@actorlog/client'
import t from 'tap'
import { acceptedTopic, withTwoInSync } from './create-topic.ts'
import { BATCH_BYTES, flawsOf, type TopicNeeds, wantedSettings } from './topic-needs.ts'
import { checkTopicOptions, type TopicConfig } from './topic-options.ts'

const MIB = 1024 * 1024
const tuning = { 'segment.bytes': 16 * MIB, 'segment.ms': 600_000 }
const inbox: TopicNeeds = { keeps: 'all', holds: 'messages', batchBytes: BATCH_BYTES, tuning }
const changelog: TopicNeeds = { keeps: 'latest', holds: 'states', tuning }

async function created(needs: TopicNeeds, allows: (config: TopicConfig) => boolean, config = {}) {
  const refusal = new ActorlogError('POLICY_VIOLATION', 'no')
  const validate = async (topic: NewTopic) => (allows(topic.config ?? {}) ? {} : { refusal })
  return (await acceptedTopic(validate, { name: 'ours', config }, wantedSettings(needs))).config
}

const only =
  (...names: string[]) =>
  (config: TopicConfig) =>
    Object.keys(config).every((name) => names.includes(name))

t.test('a setting that a policy refuses is left out, unless it is needed', async (t) => {
  t.strictSame(await created(changelog, (it) => !(Number(it['segment.bytes']) < 50 * MIB)), {
    'cleanup.policy': 'compact',
    'segment.ms': 600_000,
  })
  t.strictSame(await created(inbox, only('retention.ms')), { 'retention.ms': -1 })
  const demanding = (it: TopicConfig) => 'cleanup.policy' in it && !('segment.bytes' in it)
  t.match(await created(inbox, demanding), { 'cleanup.policy': 'delete', 'retention.ms': -1 })
  await t.rejects(created(changelog, only('segment.ms')), {
    code: 'POLICY_VIOLATION',
    message: /'ours' needs cleanup.policy=compact, which the brokers refuse/,
  })
  const limited = (it: TopicConfig) => it['retention.ms'] !== -1
  await t.rejects(created(inbox, limited), /needs retention.ms=-1/)
  t.match(await created(inbox, limited, { 'retention.ms': 5 }), { 'retention.ms': 5 })
  await t.rejects(created(inbox, only('retention.ms'), { 'segment.ms': 1 }), /needs segment.ms=1/)
  await t.rejects(
    created(inbox, () => false),
    /is refused by the brokers, with retention.ms=-1/,
  )
})

t.test('a topic takes what its source takes, with as much room as is allowed', async (t) => {
  const needs = { ...changelog, batchBytes: 8 * MIB, overheadBytes: MIB }
  const upTo = (bytes: number) => (it: TopicConfig) => !(Number(it['max.message.bytes']) > bytes)
  t.match(await created(needs, upTo(9 * MIB)), { 'max.message.bytes': 9 * MIB })
  t.match(await created(needs, upTo(8 * MIB)), { 'max.message.bytes': 8 * MIB })
  await t.rejects(created(needs, upTo(MIB)), /needs max.message.bytes=8388608/)
  t.strictSame(await created({ ...needs, isDefaultSize: true }, only('cleanup.policy')), {
    'cleanup.policy': 'compact',
  })
})

t.test(
  'a topic with three replicas asks for two in sync, and never for fewer than it would get',
  async (t) => {
    const asked = async (replicas: number, inSync?: string, config = {}, isRefused = false) => {
      const refusal = new ActorlogError('POLICY_VIOLATION', 'no')
      const validate = async (topic: NewTopic) =>
        isRefused && topic.config?.['min.insync.replicas'] ? { refusal } : { replicas, inSync }
      return (await withTwoInSync(validate, { name: 'ours', config })).config?.[
        'min.insync.replicas'
      ]
    }
    t.strictSame([await asked(3, '1'), await asked(5, '1')], [2, 2])
    t.equal(await asked(2, '1'), undefined)
    t.equal(await asked(5, '3'), undefined)
    t.equal(await asked(3, undefined), undefined, 'the default is unknown')
    t.equal(await asked(3, '1', { 'min.insync.replicas': 1 }), 1)
    t.equal(await asked(3, '1', {}, true), undefined)
  },
)

t.test('settings that lose data are refused, and other wrong ones named', async (t) => {
  const flaws = (needs: TopicNeeds, settings: Record<string, string>, config = {}) => {
    const all = { 'cleanup.policy': 'delete', 'retention.ms': '-1', ...settings }
    return flawsOf({ name: 'ours', needs, config }, new Map(Object.entries(all)), 1)
  }
  const week = { 'retention.ms': '604800000' }
  const none = { warnings: [] }
  t.strictSame(flaws(inbox, {}), none)
  t.strictSame(flaws(changelog, { ...week, 'cleanup.policy': 'compact' }), none)
  t.strictSame(flaws(inbox, week, { 'retention.ms': 604_800_000 }), none)
  t.match(flaws(changelog, week).error, /retention.ms=604800000, so it would delete states/)
  t.match(
    flaws(changelog, { 'cleanup.policy': 'compact,delete', 'retention.bytes': '9' }).error,
    /bytes=9/,
  )
  t.match(flaws(inbox, { 'cleanup.policy': 'compact' }).error, /would delete messages/)
  t.match(flaws(changelog, {}).warnings, [/grows without end/])
  t.match(flaws(inbox, week).warnings, [/deletes old records/])
  t.match(flaws(inbox, { 'max.message.bytes': '9' }).warnings, [/refuses large messages/])
  t.match(flaws(inbox, { 'min.insync.replicas': '2' }).warnings, [/1 of the 2 replicas/])
  t.match(flaws(inbox, { 'segment.ms': '2' }, { 'segment.ms': 3 }).warnings, [/has no effect/])
})

t.test("the option 'topics' is checked", async (t) => {
  const check = (options: unknown) => () => checkTopicOptions(options as never, 'it', ['inbox'])
  t.throws(check(3), /takes an object/)
  t.throws(check({ repartition: {} }), /repartition/)
  t.throws(check({ replicas: 0 }), /replicas/)
  t.throws(check({ inbox: { replicas: 3 } }), /under Kafka's names/)
  t.throws(check({ inbox: { config: {} } }), /takes settings/)
  t.throws(check({ config: { 'cleanup.policy': 'delete' } }), /cannot set cleanup.policy/)
})
