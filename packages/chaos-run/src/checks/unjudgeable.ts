// What the run without faults shows to be in the way of any verdict, each with the line that removes it.

import type { Plan } from '@actorlog/chaos/plan'
import { isReceiver, isStore } from '@actorlog/chaos/plan'
import { databaseAddress } from '@actorlog/chaos/scenario'
import { plural } from '@actorlog/io-interfaces/wording'
import { httpWorkloadsOf } from '../facts/accepted.ts'
import { fedCount, unusedTopics } from '../facts/backlog.ts'
import { followedTest, isToStore } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { feedsOf, isMadeUp, ownTopicHint, replacedHints } from '../facts/feed.ts'
import { finalTopics, withInferredExpectations } from '../facts/infer.ts'
import { slowWriterHint } from '../facts/job-interval.ts'
import { type Policy, seeOutput, unlessGiven } from '../facts/policy.ts'
import { hasCommands } from '../facts/stages.ts'
import { namesOf } from '../facts/story.ts'
import { sumOf } from '../facts/subset-sums.ts'
import type { Addend } from '../facts/totals.ts'
import { amountOf, fieldsOf, numberText } from '../facts/totals.ts'
import { isNamedLikeId } from '../facts/unique-field.ts'
import { askForRole, mayBeRejections } from '../roles/declared.ts'
import { heldInputs } from '../roles/library-work.ts'
import { rolesOf } from '../roles/roles.ts'
import type { ApplicationHistory } from '../tap/application-history.ts'
import { fieldOf, pathsOf } from '../tap/record-fields.ts'
import { onlySetAside, untracedTopics } from './doubts.ts'
import type { RecordHop } from './ledger/ledger.ts'
import { inputsWith, inputsWithoutOutput, ledgerOf, tracedHops } from './ledger/ledger.ts'

const DATABASE = 'PostgreSQL, MySQL or SQLite, add the variable of its URL: --database DATABASE_URL'
const STORED = `--stored 'redis-cli hkeys invoices', or for a counter --total 'redis-cli get visits'`
/** How applications complain of a record. */
const COMPLAINT =
  /error|exception|invalid|reject|fail|skip|ignor|unknown|missing|cannot|could not|unable|malformed/i
/** How clients complain of `host:port,host:port` where they expect one of them. */
const LIST_ERROR =
  /too many colons|(invalid|bad) port|port should be|^(?=.*(error|fail|invalid|unknown|ENOTFOUND)).*:\d+,\S+:\d+/i

/** For an application that has made no request, and has printed such a complaint. */
export function whyUnconnected(
  { counts, lines }: ApplicationHistory,
  policy: Policy,
): string[] | undefined {
  if (counts.requests > 0 || policy.givenOptions?.includes('--one-address')) return undefined
  const line = lines.between(0, Infinity).find(({ text }) => LIST_ERROR.test(text))
  return (
    line && [
      `no traffic: the application seems to take one address, and KAFKA_BROKERS is a list; it printed: ${line.text.trim()}`,
      '  add: --one-address',
    ]
  )
}

/** For an application that listens at a port, and neither reads nor sends. */
export function awaitsRequests(port: number, policy: Policy): string[] {
  return [
    `no traffic: the application listens at port ${port}, and seems to wait for HTTP requests`,
    `  add, with its path and body: --http http://localhost:${port}/orders --body '{"id":"{{id}}"}'`,
    `  if it is only slow to start, give it more time${unlessGiven(policy, '--start-timeout', ': --start-timeout 3m')}`,
  ]
}

/** For services whose proxies have had no call, so that none of their faults would show anything. */
export function whyBypassed(
  { services = [], databases = [] }: Plan,
  called: readonly string[],
  variables: Readonly<Record<string, string | undefined>> = {},
): string[] | undefined {
  const unused = services.find(({ name }) => !called.includes(name))
  // A service may be only the port of a database.
  const isMongo = [unused, ...databases]
    .map((each) => databaseAddress(each?.address ?? variables[each?.env ?? ''] ?? ''))
    .some((address) => typeof address !== 'string' && address.dialect === 'mongodb')
  return (
    unused && [
      `the application's queries go past the proxy: it made no call to ${unused.env ? `the address in ${unused.env}` : unused.name} for its input, so the faults of that service would not reach it`,
      ...(unused.listen
        ? [
            `  check that it connects to port ${unused.listen} from a process of its command; the proxy cannot recognize a container`,
          ]
        : [
            '  name the variable from which it takes the address, such as SPRING_DATASOURCE_URL',
            '  if the address is written into it, move the service to another port, and write both in the place of the variable: 5432=localhost:5433',
          ]),
      ...(isMongo
        ? ['  with a replica set of MongoDB, the URL that it uses needs directConnection=true']
        : []),
    ]
  )
}

/** Undefined if faults can show something. */
export function whyUnjudgeable(given: ApplicationEvidence): readonly string[] | undefined {
  const evidence = withInferredExpectations(given)
  const { plan, history, logs, policy } = evidence
  const problem = logs.all.find((log) => log.problem)?.problem
  if (problem !== undefined) return [problem]
  const traced = tracedHops(evidence).filter(({ rows }) =>
    rows.some(({ input }) => input.outputs[0]),
  )
  const served = ledgerOf(evidence).requests.filter(({ comparison }) =>
    comparison.accepted.some((each) => each.isStored),
  )
  const used = [...traced, ...served].flatMap(({ comparison }) => comparison.targets)
  const unused = (plan.stores ?? []).filter(
    ({ name }) =>
      !used.includes(name) && !traced.some((it) => it.comparison.expectation.from === name),
  )
  // An empty store keeps the writers of the others from being found.
  const empty = unused.find(({ name }) => logs.ofTopic(name).every(({ records }) => !records[0]))
  if (unused[0] !== undefined) return unusedStore(evidence, (empty ?? unused[0]).name)
  const unfit = traced.flatMap((each) => unfitStore(each, evidence))
  const unsure = rolesOf(evidence).filter((each) => each.unsure[0])
  if (unfit.length > 0) return [...unfit, ...unsure.map((it) => `  some inputs ${askForRole(it)}`)]
  const [ignored] =
    plan.stores && !plan.totals && !policy.hasFile ? untracedTopics(evidence).inputs : []
  if (ignored !== undefined)
    return [
      `no id of ${ignored} is in a store or in another topic, without any fault`,
      '  if it has a table of its own, add a command for that table; if it needs no output, list the feeds in a file',
      ...rejection(evidence),
    ]
  const [sent] = finalTopics(evidence)
  const hasRows = plan.stores?.some(({ name }) => !isReceiver(name)) && !policy.hasFile
  if (
    hasRows &&
    feedsOf(plan).length === 0 &&
    sent !== undefined &&
    !used.includes(sent) &&
    !traced[0]
  )
    return [
      `no id of the store is in ${sent}; make the command print an id that those records have`,
    ]
  if (httpWorkloadsOf(plan).length > 0)
    return used.length > 0 || hasCommands(evidence) || plan.totals
      ? undefined
      : [
          'the id of no accepted request is in any topic',
          `  if it goes to ${DATABASE}`,
          `  for another kind of store, add: ${STORED}`,
          `  otherwise put {{id}} into a field that the application copies${unlessGiven(policy, '--body', ': --body JSON')}`,
        ]
  if (plan.stores || plan.totals || hasCommands(evidence)) return undefined
  const [aside] = ledgerOf(evidence).records.flatMap((it) => onlySetAside(evidence, it.comparison))
  if (aside !== undefined) return [aside.reason, ...rejection(evidence)]
  const constant = traced.length === 0 && history.sends.counts.sent > 0 && constantId(evidence)
  if (constant && !policy.hasFile) return constant
  // A file may be about a mere consumer.
  const isMeant =
    policy.hasFile && !plan.services && !plan.expect?.[0] && !unusedTopics(evidence)[0]
  if (history.sends.counts.sent > 0 || isMeant || feedsOf(plan).length === 0) return undefined
  return (
    whyRejected(evidence) ?? [
      `no output was seen: the application ${history.counts.fetched > 0 ? 'read' : 'did not read'} ${fedTopics(evidence).join(', ')}, and sent no record`,
      `  if it writes to ${DATABASE}`,
      `  for another kind of store, add: ${STORED}`,
      '  if it calls an HTTP API, add the variable of its URL: --receiver API_URL',
      ...rejection(evidence),
    ]
  )
}

function fedTopics({ plan }: ApplicationEvidence): string[] {
  return [...new Set(feedsOf(plan).map(({ topic }) => topic))]
}

/** For an application without output that has set its records aside, or has complained of most of them. */
function whyRejected(evidence: ApplicationEvidence): string[] | undefined {
  const { history, endMs } = evidence
  const aside = history.sends.all.find(({ topic }) => mayBeRejections(evidence, topic))?.topic
  const fetchedMs = Math.min(...history.reads.map(({ fetches }) => fetches[0]?.atMs ?? Infinity))
  const complaints = history.lines.between(fetchedMs, endMs).filter((it) => COMPLAINT.test(it.text))
  const isOfMost =
    complaints.length > 0 &&
    2 * complaints.length >= Math.min(fedCount(evidence), history.counts.fetched)
  if (aside === undefined && !isOfMost) return undefined
  const how = aside ? `it sent them to ${aside}` : `it printed: ${complaints[0]?.text.trim()}`
  const fed = fedTopics(evidence)
  return [
    `the application rejected the records of ${fed.join(', ')}, without any fault; ${how}`,
    ...rejection(
      evidence,
      fed.some((it) => isMadeUp(evidence.plan, it))
        ? []
        : ['correct the values of the feed, or create what they refer to'],
    ),
  ]
}

/** For a database in which no input has changed anything. `looked` says where the run has looked. */
export function whyUntouched(evidence: ApplicationEvidence, looked: readonly string[]): string[] {
  return whyRejected(evidence) ?? [...looked, ...rejection(evidence)]
}

/** For a total whose change no measure of these first inputs explains. */
export function whyUnfitTotal(
  evidence: ApplicationEvidence,
  total: string,
  change: number,
  inputs: readonly Addend[],
): string[] {
  const factors = new Map(inputs.map(({ source }) => [source, 1]))
  const sums = fieldsOf(inputs).map(
    (of) => `${of} ${numberText(sumOf(inputs.map((each) => amountOf({ of, factors }, each))))}`,
  )
  if (change !== 0)
    return [
      `without any fault, ${total} changed by ${numberText(change)}, which fits neither the count of the inputs nor the sum of a field (${sums.join(', ')})`,
      ...replacedHints(evidence.plan).map((hint) => `  ${hint}`),
      '  if the application rejects or subtracts some inputs, feed it only ones that it adds; if not, it loses updates',
    ]
  return (
    whyRejected(evidence) ?? [
      `no output was seen: ${total} has not changed, without any fault`,
      ...rejection(evidence, [
        'check that the application writes where the command reads; if it only moves amounts, sum one side of them',
        slowWriterHint(evidence.plan),
      ]),
    ]
  )
}

/** The hints for input without output. A replaced field explains that by itself, so `others` are then left out. */
function rejection(evidence: ApplicationEvidence, others: readonly string[] = []): string[] {
  const { plan, history, endMs } = evidence
  const [topic] = fedTopics(evidence).filter((each) => isMadeUp(plan, each))
  const line = history.lines.between(0, endMs).at(-1)
  const replaced = replacedHints(plan)
  const own = topic && ownTopicHint(plan, topic)
  return [
    ...(replaced[0] ? replaced : others).map((hint) => `  ${hint}`),
    ...(topic ? [`  if it rejects the made-up records, add real ones: --feed ${topic}=FILE`] : []),
    ...(own ? [`  ${own}`] : []),
    ...(line ? [`the application's last line was: ${line.text}`] : []),
  ]
}

/** For a feed whose values have fields that are named like ids, and the same in most records. */
function constantId(evidence: ApplicationEvidence): string[] | undefined {
  for (const topic of fedTopics(evidence)) {
    const texts = evidence.logs.ofTopic(topic).flatMap((log) => log.records.map((it) => it.text))
    const paths = pathsOf(texts[0]).filter(isNamedLikeId)
    const differs = (path: string): boolean =>
      2 * new Set(texts.map((text) => fieldOf(text, path))).size > texts.length
    if (paths.length > 0 && !paths.some(differs))
      return [
        `the field ${paths[0]} of the feed of ${topic} does not change, so its records cannot be told apart`,
        '  write {{n}} or {{uuid}} into the field that identifies a record',
      ]
  }
  return undefined
}

function unusedStore(evidence: ApplicationEvidence, store: string): readonly string[] {
  const rows = evidence.logs.ofTopic(store).flatMap(({ records }) => records)
  const noun = isReceiver(store) ? 'call' : 'new row'
  const fed = fedTopics(evidence).join(', ')
  const what = fed === '' ? 'an accepted request or of a sent record' : `a record of ${fed}`
  const constant = constantId(evidence)
  if (constant !== undefined) return constant
  if (rows.length === 0)
    return (
      whyRejected(evidence) ?? [
        `no output was seen: ${store} has got no ${noun}${isReceiver(store) ? ' other than GET' : ''}, without any fault`,
        ...rejection(evidence, [
          `check that the application ${isReceiver(store) ? 'takes its URL from that variable' : 'writes where the command reads'}${seeOutput(evidence.policy)}`,
        ]),
      ]
    )
  return [
    `${store} has got ${plural(rows.length, noun)}, such as ${JSON.stringify(rows[0]?.text?.key)}, and none has the id of ${what}`,
    isReceiver(store)
      ? '  the id must be in the URL or the body of the call'
      : '  make the command print the column to which the application copies the id',
    ...(isReceiver(store) || evidence.plan.totals
      ? []
      : ['  if it prints a balance or a counter, give the same command to --total instead']),
    ...(fed === ''
      ? []
      : ['  if that field is the same in each record of the feed, write {{n}} into it']),
  ]
}

/** For an application that does not write one row for each record, or one record for each row, even without faults. */
function unfitStore(hop: RecordHop, evidence: ApplicationEvidence): string[] {
  const { plan, policy } = evidence
  const { comparison } = hop
  const { expectation, targets, matches } = comparison
  const duplicated = inputsWith(hop, 'doubled')
  if (!isToStore(expectation) && !isStore(expectation.from)) return []
  const start = (count: number): string =>
    `without any fault, ${count} of ${plural(matches.length, 'id')} of ${expectation.from}`
  if (2 * duplicated.length > matches.length)
    return [
      `${start(duplicated.length)} are in ${targets[0]} more than once`,
      '  if each is meant to have several entries, let the command print only one kind of them, or write delivery: at-least-once in a file',
    ]
  // An input that the library still holds was not filtered out.
  const held = new Set(heldInputs(evidence).map(({ id }) => id))
  const passed = inputsWithoutOutput(hop)
    .filter(followedTest(comparison))
    .filter(({ inputs }) => !inputs.some(({ record }) => held.has(record)))
  return passed.length === 0
    ? []
    : [
        `${start(passed.length)} did not reach ${targets.join(' or ')} (${namesOf(passed.flatMap(({ inputs }) => inputs))})`,
        ...replacedHints(plan).map((hint) => `  ${hint}`),
        `  if the application filters, feed it only records that it keeps, or say with where in a file which count${seeOutput(policy)}`,
        `  ${slowWriterHint(plan)}`,
        `  if not, it loses them${isStore(expectation.from) ? ', as an outbox does that goes on from the last id which it has sent' : ''}`,
      ]
}
