// Why a run without violations is no pass: delivery was not checked, the faults met no traffic, or input is left.

import { EXTRA_KINDS, isStore } from '@actorlog/chaos/plan'
import { plural } from '@actorlog/io-interfaces/wording'
import { httpWorkloadsOf, servesOnly } from '../facts/accepted.ts'
import {
  backlogs,
  inputTopics,
  lacksTopic,
  outputTopics,
  skippedPartitions,
  unfetchedPartitions,
  unusedTopics,
} from '../facts/backlog.ts'
import { deliveriesOf, type Pairing } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, firstFaultMs } from '../facts/exposure.ts'
import { abortedRecords, feedsOf, replacedHints } from '../facts/feed.ts'
import { ofTopics } from '../facts/fit.ts'
import { finalTopics, withInferredExpectations } from '../facts/infer.ts'
import { seeOutput, unlessGiven } from '../facts/policy.ts'
import { finalExit, healedMs } from '../facts/progress.ts'
import { samplesOf } from '../facts/samples.ts'
import { eventText, firstOf } from '../facts/story.ts'
import { uncheckedLines } from '../facts/tables.ts'
import { openReasons } from '../facts/trials.ts'
import { unmetFaults } from '../facts/unmet-faults.ts'
import { askForRole, mayBeRejections } from '../roles/declared.ts'
import { isForFailures, type OutputRole } from '../roles/roles.ts'
import type { StoredRecord } from '../tap/final-logs.ts'
import { CHECKS } from './all.ts'
import { applicationFailed } from './application-failed.ts'
import {
  type ApplicationFinding,
  type Doubt,
  type HarnessResults,
  hasSent,
  worded,
} from './finding.ts'
import { unrepeatedKeys } from './ledger/key-order.ts'
import type { RecordHop } from './ledger/ledger.ts'
import { ledgerOf } from './ledger/ledger.ts'
import { swapsOf } from './ledger/order.ts'
import { isRejected } from './ledger/stuck.ts'
import { lastProgressMs, lastWorkMs, openWork } from './ledger/work.ts'
import { explainSwaps } from './output-reordered.ts'
import { totalWrong } from './total-wrong.ts'
import { refusalText, versionRemedy } from './version-refused.ts'
import { riskySends } from './weak-acks.ts'

/** An application that has repeated work so shortly before the end was still at it. */
const AGAIN_MS = 10_000

const UNNAMED_TOPIC =
  'the application has listed all topics, found none to write to, and sent nothing'

/** Why a run whose commands did not count proves nothing. */
export const COMMANDS_SKIPPED =
  'the commands of expect could not decide: the application did not finish its input'

/** Every reason why a run without violations proves nothing. */
export function doubtsOf(
  evidence: ApplicationEvidence,
  harness: HarnessResults,
  notes: readonly ApplicationFinding[],
): Doubt[] {
  // An input that was never fetched explains whatever its output lacks.
  const skipped = whySkipped(evidence)
  if (skipped[0] && (harness.unjudgeable ?? harness.foreseen) && !finalExit(evidence.history))
    return skipped.map((reason) => ({ reason }))
  const { unchecked = [], problems = [], optionFor = () => '' } = harness.tables ?? {}
  const ofTables = uncheckedLines(unchecked, optionFor).map((reason) => ({ reason }))
  if (harness.foreseen && ofTables[0]) return [...ofTables, ...harness.foreseen]
  const others = otherDoubts(evidence, harness, notes).filter(
    ({ reason }) => !problems.includes(reason),
  )
  if (harness.unjudgeable) return [...others, ...ofTables]
  // Another doubt about a topic has the better advice.
  const ofOutputs = others[0] ? [] : (harness.uncheckedOutputs ?? [])
  return [...ofTables, ...others, ...ofOutputs.map((reason) => ({ reason }))]
}

/** For an application that has fetched from some partitions of its input, and not from others. */
export function whySkipped(evidence: ApplicationEvidence): string[] {
  const skipped = skippedPartitions(evidence)
  if (skipped.length === 0) return []
  return [
    `the application never fetched from ${firstOf(skipped)}`,
    '  let it read all partitions of its input, or give its topic fewer partitions in a file',
  ]
}

function otherDoubts(
  evidence: ApplicationEvidence,
  harness: HarnessResults,
  notes: readonly ApplicationFinding[],
): Doubt[] {
  if (harness.unjudgeable) return harness.unjudgeable.map((reason) => ({ reason }))
  if (harness.foreseen?.[0]) return [...harness.foreseen]
  const silence = silenceOf(evidence)
  const { securityProtocol } = harness
  const secured = `the cluster requires ${securityProtocol}; check that the application is set up for that${seeOutput(evidence.policy)}`
  const ofChecks = CHECKS.flatMap((check) => check.doubts?.(evidence, harness) ?? [])
  if (silence !== undefined)
    return [...ofChecks, silence, ...(securityProtocol ? [{ reason: secured }] : [])]
  if (evidence.policy.isQuick)
    return [...ofChecks, ...(harness.inconclusive ?? []).map((reason) => ({ reason }))]
  const reasons = [
    ...(harness.inconclusive ?? []),
    ...openReasons(harness.trials ?? []),
    ...(harness.skipsCommands === true ? [COMMANDS_SKIPPED] : []),
  ]
  return [
    ...ofChecks,
    ...inputsByPlace(evidence, 'undecided').map(({ what, place, to }) => ({
      reason: `${what} never reached ${to}, but ${askForRole(place)}`,
    })),
    ...unreadTables(evidence),
    ...ofTraffic(evidence, notes),
    // No topic is late in a run that never got to its faults.
    ...(harness.coverage?.length === 0 ? [] : lateTopics(evidence)),
    ...sharedRows(ledgerOf(evidence).records),
    ...reasons.map((reason) => ({ reason })),
  ]
}

/** An input without its result may be in such a table, or may have left it. */
function unreadTables(evidence: ApplicationEvidence): Doubt[] {
  const why = evidence.logs.whyTablesUnread
  const dependsOnTables = ledgerOf(evidence).rows.some(
    (row) =>
      row.fate === 'undecided' ||
      (row.fate === 'set-aside' && row.place && row.place.kind !== 'topic'),
  )
  return why !== undefined && dependsOnTables
    ? [{ reason: `inputs lack their result, and the search for dead letters failed: ${why}` }]
    : []
}

/** The inputs with this fate that have turned up outside their result, for each hop and each place. */
function inputsByPlace(
  evidence: ApplicationEvidence,
  fate: 'set-aside' | 'undecided',
): { what: string; place: OutputRole; to: string }[] {
  const { records, requests } = ledgerOf(evidence)
  return [...records, ...requests].flatMap(({ comparison, rows }) => {
    const places = rows.flatMap((row) => (row.fate === fate && row.place) || [])
    return [...new Set(places)].map((place) => {
      const { length } = places.filter((each) => each === place)
      const what =
        'expectation' in comparison
          ? `${plural(length, isStore(comparison.expectation.from) ? 'row' : 'record')} of ${comparison.expectation.from}`
          : plural(length, 'accepted request')
      return { what, place, to: comparison.targets.join(' or ') }
    })
  })
}

/** Those that the run without faults shows, and that no fault is going to remove. */
export function foreseenDoubts(given: ApplicationEvidence): Doubt[] {
  const evidence = withInferredExpectations(given)
  const { records } = ledgerOf(evidence)
  return [
    ...[applicationFailed, totalWrong].flatMap((check) => check.doubts?.(evidence, {}) ?? []),
    ...(evidence.isInferred ? untraced(evidence) : []),
    ...records.flatMap(({ comparison }) =>
      comparison.obstacle ? [] : weaknesses(evidence, comparison),
    ),
    ...sharedRows(records),
  ]
}

/** A row that counts for the records of two topics hides the loss of either. */
export function sharedRows(hops: readonly RecordHop[]): Doubt[] {
  const inputs = new Map<StoredRecord, string>()
  for (const { comparison } of hops) {
    const { expectation, matches } = comparison
    const { from = '' } = expectation
    for (const { topic, record } of matches.flatMap(({ outputs }) => outputs)) {
      if (!isStore(topic) || isStore(from)) continue
      const other = inputs.get(record) ?? from
      inputs.set(record, from)
      if (other === from) continue
      const reason = `the same rows of ${topic} count for ${other} and for ${from}, so a lost record would not show; give their feeds different ids, such as {{topic}}-{{n}}, or if the application joins them, name only one of them as from`
      return [{ reason, needs: 'expect' }]
    }
  }
  return []
}

/** For a run in which the application neither sent nor received a record. */
function silenceOf({ history, policy, plan }: ApplicationEvidence): Doubt | undefined {
  const { requests, fetched } = history.counts
  if (history.sends.counts.sent > 0 || fetched > 0) return undefined
  if (history.library.hasWritten && servesOnly(history)) return undefined
  const isOutOfGroup = history.groups.size > 0 && history.reads.length === 0
  if (plan.applications?.[1] && servesOnly(history) && !isOutOfGroup) return undefined
  const order = plan.applications?.[1] ? '; if it only serves the HTTP requests, list it first' : ''
  if (requests === 0)
    return {
      reason: `no traffic: the application never connected to the cluster, whose address is in KAFKA_BROKERS${order}`,
    }
  const [group] = history.groups
  if (group !== undefined && history.reads.length === 0)
    return {
      reason: `no traffic: the application joined group ${group}, but never fetched: it got no partition, or its client is too old for the API versions of Kafka 4${seeOutput(policy)}`,
      ...(policy.discovers && { needs: 'expect' }),
    }
  const reason = 'no traffic: the application connected, but neither sent nor received a record'
  return policy.discovers
    ? { reason: `${reason}; name its topics and feeds in a file`, needs: 'expect' }
    : { reason }
}

function ofTraffic(evidence: ApplicationEvidence, notes: readonly ApplicationFinding[]): Doubt[] {
  const rejected = [...inputTopics(evidence)].filter((topic) => isRejected(evidence, topic))
  const isStuck = finalExit(evidence.history)?.isFailure === true || backlogs(evidence).length > 0
  if (isStuck && rejected.length > 0) {
    const reason = `the application finished no record of ${rejected.join(', ')}: it may reject their made-up values, or write to a topic that does not exist; pass real values with --feed ${rejected[0]}=FILE, or write a file with its topics`
    return [{ reason, needs: 'expect' }]
  }
  return [
    ...unread(evidence),
    ...ledgerOf(evidence).records.flatMap(({ comparison: each }) => [
      ...weaknesses(evidence, each),
      ...onlySetAside(evidence, each),
    ]),
    ...(evidence.isInferred ? [...untraced(evidence), ...undecided(evidence, notes)] : []),
    // A file owes each of its faults. The steps of the battery have their dangers instead.
    ...(evidence.policy.hasTrials && !evidence.policy.hasFileFaults
      ? []
      : unmetFaults(evidence.history)
    ).map(
      (kind): Doubt => ({
        reason: `${kind} met no traffic: the application neither sent nor received a record at that time`,
        needs: 'faults',
      }),
    ),
  ]
}

/** What the run has seen that may explain these doubts, such as a refused version or a feed that is too fast. */
export function hintsOf(evidence: ApplicationEvidence, doubts: readonly Doubt[]): string[] {
  const { history, plan } = evidence
  // A client that has fallen back to an old version explains whatever is left undone since.
  const refused = [...history.protocol.refusedVersions.values()].find(
    ({ api, count }) => (api === 'Fetch' || api === 'Produce') && count > 1,
  )
  if (refused !== undefined) return [`${refusalText(refused)}; ${versionRemedy(refused)}`]
  const isFruitless =
    history.counts.fetched > 0 &&
    ledgerOf(evidence).records.every(({ rows }) => rows.every(({ input }) => !input.outputs[0]))
  const replaced = isFruitless ? replacedHints(plan) : []
  const advice = unlessGiven(
    evidence.policy,
    '--topic',
    '; if it needs a topic, create it with --topic NAME',
  )
  // Many clients list all topics, so that is the weaker evidence.
  const unnamed = !replaced[0] && lacksTopic(evidence) ? [UNNAMED_TOPIC + advice] : []
  return [...replaced, ...hintsOfTraffic(evidence, doubts, unnamed)]
}

function hintsOfTraffic(
  evidence: ApplicationEvidence,
  doubts: readonly Doubt[],
  unnamed: string[],
): string[] {
  const { history, plan, endMs } = evidence
  const line = history.lines.between(0, endMs).at(-1)
  if (line !== undefined && [...inputTopics(evidence)].some((topic) => isRejected(evidence, topic)))
    return [`the application's last line was: ${line.text}`, ...unnamed]
  if (!doubts.some(({ needs }) => needs === 'time')) return unnamed
  if (lastWorkMs(evidence) > Math.max(lastProgressMs(evidence), endMs - AGAIN_MS))
    return ['the application is not stuck: it has gone back, and is reading earlier records again']
  const samples = samplesOf(evidence).filter(({ atMs }) => atMs >= healedMs(evidence))
  const [first, last] = [samples[0], samples.at(-1)]
  const rate = first && last ? (1_000 * (first.lag - last.lag)) / (last.atMs - first.atMs) : 0
  const fed = feedsOf(plan).reduce((sum, feed) => sum + feed.rate, 0)
  return rate > 0 && rate < fed
    ? [
        `the application finished ${rate.toPrecision(2)} records a second, and is fed ${fed}; lower the rate of the feed`,
      ]
    : unnamed
}

function unread(evidence: ApplicationEvidence): Doubt[] {
  const { history } = evidence
  const [exit, ignored] = [finalExit(history), unfetchedPartitions(evidence)]
  if (ignored[0]) return [{ reason: `the application never fetched from ${firstOf(ignored)}` }]
  const waiting = plural(backlogs(evidence).flatMap(({ records }) => records).length, 'record')
  const isBehind = backlogs(evidence).length > 0
  if (exit?.isFailure) return exit.atMs < firstFaultMs(history) ? [] : [{ reason: eventText(exit) }]
  if (exit)
    return isBehind && inputTopics(evidence).size > 0
      ? [{ reason: `${eventText(exit)} with ${waiting} unread` }]
      : []
  if (isBehind)
    return [{ reason: `the application did not catch up: ${waiting} unread`, needs: 'time' }]
  const inputs = inputTopics(evidence)
  const open = openWork(evidence).filter(
    (each) => inputs.has(each.log.topic) && each.missing.length === 0 && each.isBehind,
  )
  const count = plural(open.flatMap((each) => each.waiting).length, 'record')
  return open.length === 0
    ? []
    : [{ reason: `the application did not finish: ${count} uncommitted`, needs: 'time' }]
}

/** Without a file, a topic that gets the ids of a store is checked only if it did so before the faults. */
function lateTopics(evidence: ApplicationEvidence): Doubt[] {
  const { plan, policy } = evidence
  const isChained = plan.expect?.some((each) => 'to' in each && each.application)
  if ((policy.hasFile && !isChained) || plan.stores === undefined) return []
  const late = ofTopics(evidence).flatMap(({ to }) => to)
  return untracedTopics(evidence)
    .outputs.filter((topic) => late.includes(topic))
    .map((topic) => ({
      reason: `${topic} was not checked: it gets the ids too, but had few or none of them before the faults; if an outbox takes that long, write in a file: expect: [{ to: { stored: COMMAND }, within: 2m }]`,
    }))
}

/** What keeps a comparison from finding what it is meant to. */
function weaknesses({ plan, logs }: ApplicationEvidence, comparison: Pairing): Doubt[] {
  const { expectation, matches, aborted, obstacle } = comparison
  const { from = '', by, delivery } = expectation
  if (obstacle !== undefined) return [{ reason: obstacle }]
  const inputs = matches.flatMap((each) => each.inputs).length
  const steps = logs.ofTopic(from).flatMap(({ records }) => records).length
  const hasOwnIds =
    aborted.length > 0 &&
    !(
      by === 'value' &&
      feedsOf(plan).some(({ values }) => values.some((it) => it.includes('timestamp')))
    )
  const reasons = [
    delivery === 'at-least-once' &&
      inputs > 2 * matches.length &&
      `the ${plural(inputs, 'record')} of ${from} have only ${matches.length} different ids at ${by}, so a lost one would not show; put {{n}} there, or take another by`,
    !hasOwnIds &&
      abortedRecords(plan, from, steps).length > 0 &&
      `the aborted records of ${from} cannot be told from the others by ${by}; take another by`,
  ]
  return reasons.flatMap((reason) => (reason ? [{ reason }] : []))
}

/** An application that dead-letters every record has delivered them all, and has shown nothing of its work. */
export function onlySetAside(
  evidence: ApplicationEvidence,
  { expectation, targets, matches }: Pairing,
): Doubt[] {
  const used = [...new Set(matches.flatMap(({ outputs }) => outputs.map(({ topic }) => topic)))]
  const isAside = (topic: string): boolean => mayBeRejections(evidence, topic, expectation.from)
  // A file with one topic in `to` says that this is the one.
  const isRejecting = evidence.isInferred
    ? used.every(isAside)
    : targets.length > 1 && !used.includes(targets[0] ?? '')
  if (used.length === 0 || !isRejecting) return []
  const reason = `the records of ${expectation.from} reached only ${used.join(', ')}: the application may reject the values of the feed${seeOutput(evidence.policy)}${evidence.isInferred ? `; if that is its result, add --role ${used[0]}=result` : ''}`
  return [{ reason, needs: 'expect' }]
}

/** The fed topics whose ids are in no output, and the output that has none of them. */
export function untracedTopics(
  evidence: ApplicationEvidence,
): Record<'inputs' | 'outputs', readonly string[]> {
  const traced = [...outputTopics(evidence.plan), ...deliveriesOf(evidence).map(({ from }) => from)]
  const recordsOf = (topic = ''): readonly StoredRecord[] =>
    evidence.logs.ofTopic(topic).flatMap(({ records }) => records)
  const odd = ledgerOf(evidence).records.map(
    ({ comparison: { expectation, matches } }) =>
      recordsOf(expectation.from).length - matches.flatMap(({ inputs }) => inputs).length,
  )
  // Such as a dead-letter topic for the malformed records, which need no output.
  const isForOdd = (topic: string): boolean =>
    odd.some(
      (count) =>
        count > 0 && new Set(recordsOf(topic).map(({ digest }) => digest)).size <= 2 * count,
    )
  return {
    inputs: [...inputTopics(evidence)].filter((topic) => !traced.includes(topic)),
    outputs: finalTopics(evidence).filter(
      (topic) => !traced.includes(topic) && !isForOdd(topic) && !isForFailures(evidence, topic),
    ),
  }
}

/** Without `expect`, a file may be about a mere consumer or producer. Without a file that is unknown. */
function untraced(evidence: ApplicationEvidence): Doubt[] {
  // A total stands for the output.
  if (evidence.plan.totals !== undefined) return []
  const isChosen = !evidence.policy.hasFile && httpWorkloadsOf(evidence.plan).length === 0
  const { inputs } = untracedTopics(evidence)
  const doubt = (text: string): Doubt[] => [
    { reason: `delivery was not checked: ${text}`, needs: 'expect' },
  ]
  if (inputTopics(evidence).size === 0)
    return isChosen
      ? doubt('the application reads no fed topic, so nothing shows what it had to send')
      : []
  if (inputs.length === 0) return []
  if (finalTopics(evidence).length > 0)
    return doubt(
      `no id of the records of ${inputs.join(', ')} is in ${finalTopics(evidence).join(', ')}`,
    )
  const unused = unusedTopics(evidence)
  if (!isChosen && unused.length === 0) return []
  return doubt(
    `the application read ${inputs.join(', ')} and wrote ${unused.length > 0 ? `nothing to ${unused.join(', ')}` : 'to no topic but those that it reads'}; it may reject the values${unlessGiven(evidence.policy, '--feed', ' (see --feed)')}, or keep them in an outside store${evidence.plan.stores ? '' : ' (see --stored and --total)'}`,
  )
}

/** What some applications allow and others must not do: only a file can say which this one is. */
function undecided(evidence: ApplicationEvidence, notes: readonly ApplicationFinding[]): Doubt[] {
  // A share group promises no order.
  const isShared = evidence.history.reads.some((each) => each.isShared)
  const isOfLibrary = (topic: string): boolean => evidence.history.library.sentTopics.has(topic)
  const reordered = isShared
    ? []
    : ledgerOf(evidence)
        .records.filter(({ comparison }) => !comparison.targets.every(isOfLibrary))
        .flatMap((each) => explainSwaps(swapsOf(evidence, each)))
  return [
    ...reordered.map(
      (it) => `${worded(it)} (${it.remedy}); say with ordered whether that is allowed`,
    ),
    ...notes.flatMap(({ check, summary, remedy, isAccepted }) =>
      check === 'output-duplicated' && !isAccepted
        ? `${summary}, though it is written in transactions${remedy === undefined ? '' : ` (${remedy})`}; say with delivery whether that is allowed`
        : [],
    ),
  ].map((reason) => ({ reason, needs: 'expect' }))
}

/** What a pass does not cover, and a user might take it to. */
export function uncheckedOf(evidence: ApplicationEvidence): readonly string[] {
  const { history, plan, policy, isInferred } = evidence
  if (policy.isQuick)
    return [
      ...(hasSent(evidence) ? [] : ['the producer, since the application sent nothing']),
      'delivery, and any fault; run without --quick',
      ...(plan.totals ? ['totals, which --quick ignores'] : []),
    ]
  const acted = disturbancesOf(history)
  const [weak] = riskySends(evidence)
  const step = policy.onlyStep
  const addStore =
    plan.stores || plan.totals ? '' : '; for those, add --database, --stored or --total'
  const calm = [
    ...(step === undefined ? [] : [`any step of the battery but ${step}`]),
    ...httpWorkloadsOf(plan).flatMap(({ to }) =>
      to.length === 0 && !plan.totals
        ? 'whether each accepted request is kept, since no output has its id'
        : [],
    ),
    ...(plan.stores?.some((each) => 'stored' in each && /\bdistinct\b/i.test(`${each.stored}`))
      ? ['doubled rows, which the DISTINCT of the query hides']
      : []),
    ...(plan.totals && policy.hasFileFaults && acted.length > 1
      ? [
          'whether a loss and a double cancel out in a total, which is compared once for the faults of a file',
        ]
      : []),
    ...inputsByPlace(evidence, 'set-aside').map(
      ({ what, place, to }) =>
        `${what} that ${place.role === 'dead-letters' ? `went to a dead-letter ${place.kind}` : `went to ${place.name} as refused for their content`}, and not to ${to}`,
    ),
    ...(history.hasUnkilledClient
      ? [
          'a crash of the Kafka client, whose connections outlived a kill; unless that is a sidecar, add --container NAME',
        ]
      : []),
    ...(acted.length === 0 ? ['any fault, since none acted'] : []),
    ...(weak && !acted.some(({ kind }) => kind === 'isolate-leader')
      ? [
          `a leader that is cut off, which loses records with acks=${weak.acks}; ${policy.hasTrials ? 'run --step isolated-leader' : 'add isolate-leader to faults'}`,
        ]
      : []),
  ]
  const comparisons = ledgerOf(evidence).records.map(({ comparison }) => comparison)
  const skipped = comparisons.flatMap(({ unnamed, expectation: { from, by } }) =>
    unnamed === 0 ? [] : `${plural(unnamed, 'record')} of ${from} without ${by}`,
  )
  if (!isInferred) {
    const hasCommand = (plan.expect ?? []).some((each) => 'command' in each)
    const ignored = hasCommand || plan.totals ? [] : untracedTopics(evidence).inputs
    const named = ignored.map((topic) => `what becomes of ${topic}; expect has no from for it`)
    const others = plan.stores ? untracedTopics(evidence).outputs : []
    const unrelated = others.map((topic) => `${topic}, which does not get a record for each id`)
    return [...calm, ...skipped, ...named, ...unrelated, ...unrepeatedKeys(evidence)]
  }
  if (comparisons.length === 0 && plan.totals)
    return [
      ...calm,
      ...untracedTopics(evidence).outputs.map((it) => `${it}, which has no id of the input`),
    ]
  if (comparisons.length === 0 && httpWorkloadsOf(plan).length > 0)
    return [
      ...calm,
      plan.stores
        ? 'doubled records'
        : 'doubled records, and whether each row of a database has its record; add --stored',
    ]
  if (comparisons.length === 0) {
    const what =
      history.counts.fetched > 0
        ? 'what the application does with the records that it got'
        : 'records that the application never sent'
    return [...calm, what + addStore]
  }
  const allowsCopies = comparisons.some(
    ({ expectation }) => expectation.delivery === 'at-least-once',
  )
  const unfed = EXTRA_KINDS.filter((kind) => !feedsOf(plan).some(({ every }) => every?.[kind]))
  return [
    ...untracedTopics(evidence).outputs.map((it) => `${it}, which has no id of the input`),
    ...calm,
    ...skipped,
    ...(allowsCopies
      ? ['doubled output; to forbid it, write delivery: exactly-once in a scenario file']
      : []),
    ...unrepeatedKeys(evidence),
    plan.stores || plan.totals
      ? 'the content of the output'
      : `the content of the output, and databases or other stores${addStore}`,
    ...(unfed.length > 0
      ? [
          `${unfed.join(', ')} records in the input; to feed them, set the feed's field every in a scenario file`,
        ]
      : []),
  ]
}
