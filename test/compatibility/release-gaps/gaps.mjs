// Lists the facts of a release of Apache Kafka that our broker lacks or has otherwise, and checks them against
// left-out.json.
//
//   node gaps.mjs KAFKA-FACTS OUR-FACTS      in the form of Facts.java
import { readFileSync } from 'node:fs'
import { argv, env, stdout } from 'node:process'
import {
  brokerKeysOf,
  CLIENT_METRICS_KEYS,
  formatValue,
  groupKeysOf,
  topicKeysOf,
} from '@actorlog/config'
import { errorCodes } from '@actorlog/protocol'
import { groupRecords } from '@actorlog/protocol/group'
import { metadataRecords } from '@actorlog/protocol/metadata'
import { shareRecords } from '@actorlog/protocol/share'
import { transactionRecords } from '@actorlog/protocol/transaction'

const KINDS = [
  ...['api', 'version', 'error', 'record', 'feature', 'new-cluster'],
  ...['broker', 'topic', 'group', 'client-metrics'].map((owner) => `${owner}-setting`),
  ...['internal-setting', 'values', 'reader', 'script'],
]

const [kafka, ours] = argv.slice(2, 4).map((path) => {
  const lines = readFileSync(path, 'utf8').split('\n').filter(Boolean)
  return new Map(lines.map((line) => line.split('\t')))
})
const [leftOut, readers] = ['./left-out.json', './readers.json'].map((path) =>
  JSON.parse(readFileSync(new URL(path, import.meta.url), 'utf8')),
)

// No request shows which error codes and records a broker knows, so they come from the tables that it uses.
for (const [name, code] of Object.entries(errorCodes)) ours.set(`error ${name}`, String(code))
for (const { key, versions } of Object.values(metadataRecords)) {
  ours.set(`record metadata ${key}`, String(versions[1]))
}
const coordinators = { group: groupRecords, share: shareRecords, transaction: transactionRecords }
for (const [log, records] of Object.entries(coordinators)) {
  for (const { key, value } of Object.values(records)) {
    ours.set(`record ${log} ${key.key}`, String(value.versions[1]))
  }
}

// No request shows internal settings or valid values either.
const catalogues = {
  broker: brokerKeysOf(env.ACTORLOG_KAFKA_VERSION),
  topic: topicKeysOf(env.ACTORLOG_KAFKA_VERSION),
  group: groupKeysOf(env.ACTORLOG_KAFKA_VERSION),
  'client-metrics': CLIENT_METRICS_KEYS,
}
for (const [owner, keys] of Object.entries(catalogues)) {
  for (const key of keys) {
    const range =
      /^\[.*\.\.\..*\]$/.test(key.valid?.words) && key.type !== 'list' ? ` ${key.valid.words}` : ''
    ours.set(`values ${owner} ${key.name}`, `${key.type}${range}`)
    if (key.internal)
      ours.set(`internal-setting ${owner} ${key.name}`, String(formatValue(key.default, key.type)))
  }
}
// A setting that we lack is listed once, under its own kind.
for (const fact of kafka.keys())
  if (fact.startsWith('values ') && !ours.has(fact)) kafka.delete(fact)
for (const reader of Object.keys(readers)) ours.set(`reader ${reader}`, '')

const gaps = [...kafka].filter(([fact, value]) => ours.get(fact) !== value).sort()
const lineOf = ([fact, value]) =>
  `  ${fact}${value && `: ${value}`}${ours.has(fact) ? `, here ${ours.get(fact)}` : ''}\n`
// A name that ends with a star stands for all that begin so.
const covers = ({ facts }, [fact]) =>
  facts.some((name) => (name.endsWith('*') ? fact.startsWith(name.slice(0, -1)) : fact === name))

for (const entry of leftOut) {
  const its = gaps.filter((gap) => covers(entry, gap))
  if (its.length > 0) stdout.write(`Left out: ${entry.why}\n${its.map(lineOf).join('')}`)
}
for (const kind of KINDS) {
  const isOfKind = ([fact]) => fact.startsWith(`${kind} `)
  const count = [...kafka].filter(isOfKind).length
  const open = gaps.filter((gap) => isOfKind(gap) && !leftOut.some((entry) => covers(entry, gap)))
  // The release of the default version has no new settings, and so no readers.
  const verdict = (count > 0 || kind === 'reader') && open.length === 0 ? 'ok' : 'FAILED'
  stdout.write(`${verdict} ${kind}: ${count} in Kafka, ${open.length} to do\n`)
  stdout.write(open.map(lineOf).join(''))
}
const idle = leftOut.filter((entry) => !gaps.some((gap) => covers(entry, gap)))
stdout.write(`${idle.length === 0 ? 'ok' : 'FAILED'} every entry of left-out.json is needed\n`)
for (const { why } of idle) stdout.write(`  ${why}\n`)
