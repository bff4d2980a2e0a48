// What a check is, and what it finds.

import type { Scenario } from '@actorlog/chaos/scenario'
import { plural } from '@actorlog/io-interfaces/wording'
import type { CoverageCell } from '../facts/coverage.ts'
import type { ApplicationEvidence, Located } from '../facts/evidence.ts'
import type { RunPlan, Unfollowed } from '../facts/run-plan.ts'
import type { TableResults } from '../facts/tables.ts'
import type { Trial } from '../facts/trials.ts'
import type { Step } from '../tap/events.ts'

/** The `name` of a check. */
export type CheckName = string

/** One promise of an application. To add one, write a file in this folder and a line in `all.ts`. */
export interface Check {
  readonly name: CheckName
  /** Its line in the report, if it has found nothing. */
  readonly promise: string
  /** Its line in the report, if it has found something. */
  readonly breach: string
  /** The requests show it without any fault, so `--quick` has it too. */
  readonly isQuick?: true
  /** False: the application did not get far enough to show it. Undefined: it has no line unless it finds something. */
  applies(evidence: ApplicationEvidence, harness: HarnessResults): boolean | undefined
  /** `known` are the findings of the checks before it, so that one cause is reported once. */
  find(
    evidence: ApplicationEvidence,
    known: readonly ApplicationFinding[],
    harness: HarnessResults,
  ): readonly Found[]
  /** Why a run in which nothing was found does not show that the promise is kept. */
  doubts?(evidence: ApplicationEvidence, harness: HarnessResults): readonly Doubt[]
}

/** A finding, before it has the name of its check. */
export type Found = Omit<ApplicationFinding, 'check' | 'summary'> & {
  /** One that states its `count` takes that as words: `3 records`, or after an early end `at least 3 records`. */
  readonly summary: string | ((some: (noun: string) => string) => string)
}

/** The sentence of a finding. With `isLowerBound`, more records may have been on their way to the same fate. */
export function worded({ summary, count }: Found, isLowerBound = false): string {
  const some = (noun: string): string => `${isLowerBound ? 'at least ' : ''}${plural(count, noun)}`
  return typeof summary === 'string' ? summary : summary(some)
}

/** Why an output is missing or doubled, or a consumer is stuck. Each cause has its own kind of remedy. */
export type Cause =
  | 'commit-first'
  | 'acknowledge-first'
  | 'answer-first'
  | 'done-first'
  | 'not-flushed'
  | 'taken-as-done'
  | 'dropped-in-fault'
  | 'lost-in-retry'
  | 'dropped'
  | 'diverted'
  | 'never-fetched'
  | 'send-error'
  | 'aborted'
  | 'committed-ahead'
  | 'latest'
  | 'ignores-commit'
  | 'reset'
  | 'retry'
  | 'resent'
  | 'fed-twice'
  | 'offsets-outside'
  | 'repeated-transaction'
  | 'no-revoke-commit'
  | 'no-transaction'
  | 'new-group'
  | 'store-error'
  | 'delivered-again'
  | 'dual-write'
  | 'not-resent'
  | 'overtaken'
  | 'refused'
  | 'poison-record'
  | 'stopped'
  | 'unfinished'
  | 'deleted'
  | 'not-atomic'
  | 'library'
  | 'unknown'

/** Something that went wrong, told through the first record that it happened to. */
export interface ApplicationFinding {
  readonly check: CheckName
  /** The entry of `applications` that it is about. */
  readonly application?: string
  /** A `note` is allowed by the scenario, or may be intended; it does not fail the run. */
  readonly severity: 'violation' | 'note'
  /** Whose fault it is. `scenario`: its settings or faults allow this. `library`: that of its Kafka client. */
  readonly blame: 'application' | 'scenario' | 'cluster' | 'library'
  /** The name of the client's bug, if it is a known one. */
  readonly knownBug?: string
  /** It would be a violation, and the user has accepted it by its `knownBug` or its `check`. */
  readonly isAccepted?: true
  /** The step of the battery that has caused it. */
  readonly step?: string
  readonly summary: string
  /** The number of records that it happened to. */
  readonly count: number
  readonly record?: {
    readonly label: string
    readonly topic: string
    readonly partition: number
    readonly offset?: number
  }
  /** The inputs that the summary names: the labels of records, or the ids of requests. */
  readonly inputs?: readonly string[]
  /** The topics, the store or the total that it is about. */
  readonly to?: readonly string[]
  /** The table of that store or total, if it was found in a database. */
  readonly table?: string
  /** The names with which `--ignore-table` turns its check off, and the sentence that says so. */
  readonly ignoreTables?: readonly string[]
  readonly excuse?: string
  /** In order of time; the last step is the violation. */
  readonly story: readonly Step[]
  /** Of a loss that rests on silence: for how long the application finished nothing, and which field sets that. */
  readonly waited?: { readonly ms: number; readonly field: 'heal.within' | 'within' } | undefined
  readonly cause?: Cause
  readonly remedy?: string
  /** The last lines that a failed process has written. */
  readonly output?: readonly string[]
  /** What the application printed around the steps of the story. */
  readonly printed?: readonly Step[]
}

/** Why a run proves nothing, and what a file that decides it says otherwise. */
export interface Doubt {
  readonly reason: string
  /** `expect`: other expectations. `time`: a longer wait. `faults`: other moments. */
  readonly needs?: 'expect' | 'time' | 'faults'
}

/** The record as a finding names it. */
export function named({
  topic,
  partition,
  record,
  label = record.label,
}: Located): NonNullable<ApplicationFinding['record']> {
  return { label, topic, partition, offset: record.offset }
}

/** Whether a check has found a violation in one of these topics. */
export function isReported(
  findings: readonly ApplicationFinding[],
  check: CheckName,
  topics: readonly (string | undefined)[],
): boolean {
  return findings.some(
    (each) =>
      each.check === check && each.severity === 'violation' && topics.includes(each.record?.topic),
  )
}

/** One finding for each remedy: the earliest, with the number of all. */
export function earliestOfEach<Case extends { readonly atMs: number }>(
  cases: readonly Case[],
  kindOf: (each: Case) => string,
): readonly (readonly [first: Case, count: number])[] {
  const kinds = new Map<string, [Case, number]>()
  for (const each of cases) {
    const kind = kindOf(each)
    const [first, count] = kinds.get(kind) ?? [each, 0]
    kinds.set(kind, [each.atMs < first.atMs ? each : first, count + 1])
  }
  return [...kinds.values()]
}

/** What only the harness knows. */
export interface HarnessResults {
  readonly faults?: readonly FaultOutcome[]
  /** The findings of `expect` commands. */
  readonly findings?: readonly ApplicationFinding[]
  /** What went wrong around the application: with the cluster, a feed or a command. */
  readonly inconclusive?: readonly string[]
  /** Why the run ended before its faults, and what to add; no other reason then matters. */
  readonly unjudgeable?: readonly string[] | undefined
  /** Of a run that was interrupted: the findings that were certain by then. No check can hold or fail beyond those. */
  readonly seenSoFar?: readonly ApplicationFinding[]
  /** The doubts for which the run ended at its plan. */
  readonly foreseen?: readonly Doubt[] | undefined
  /** The run has ended at its plan because the user asked for that. */
  readonly isPlanOnly?: boolean
  /** What the run without faults has shown of all applications. */
  readonly runPlan?: RunPlan | undefined
  /** The outputs of all applications that were not followed, with those that appeared after the plan. */
  readonly unfollowed?: readonly Unfollowed[]
  /** Why some of those rule out a pass, and the option that excuses them. */
  readonly uncheckedOutputs?: readonly string[]
  /** In a run that has found tables. */
  readonly tables?: TableResults | undefined
  /** What the run owed this application, and what became of it. */
  readonly trials?: readonly Trial[]
  /** The table of all applications. Absent if the run owes no fault, or is simulated. */
  readonly coverage?: readonly CoverageCell[] | undefined
  /** A finding has ended the faults, so more records may have been on their way to the same fate. */
  readonly isCutShort?: boolean
  /** For an application that has failed under a fault, and was not started again. */
  readonly failureRemedy?: string | undefined
  /** That of the cluster, unless it is PLAINTEXT. */
  readonly securityProtocol?: string | undefined
  /** The commands of `expect` did not count. */
  readonly skipsCommands?: boolean
  /** How often each moment for a crash or pause was tried. */
  readonly windows?: readonly { readonly name: string; readonly tried: number }[]
  /** In a run with `request-errors`. */
  readonly errors?: readonly ErrorsMet[]
  /** The user's file, as it was written. */
  readonly scenario?: Scenario | undefined
}

/** Of what Kafka can respond to the application's requests of one API: the errors that it has met, and the others. */
export interface ErrorsMet {
  /** In a run of several applications. */
  readonly application?: string | undefined
  readonly api: string
  /** For a group other than the application's first. */
  readonly group?: string
  readonly met: readonly string[]
  readonly unmet: readonly string[]
}

/** One fault of the scenario, over all its occurrences. */
export interface FaultOutcome {
  /** Its name, with what tells it from others: `crash-client after commit`. */
  readonly name: string
  /** How often it acted. */
  readonly fired: number
  /** How often it was due, and the application did not get to the moment that it waits for. */
  readonly missed?: number
  /** Why it showed nothing, although it acted. */
  readonly ineffective?: string
  /** Why it could not be injected. */
  readonly error?: string
}

/** Whether the application has sent a record: then the checks of its output apply. */
export function hasSent({ history }: ApplicationEvidence): boolean {
  return history.sends.counts.sent > 0
}

/** A setting that can lose or double records. A run with faults goes on to show whether it does. */
export function riskSeverity({ policy }: ApplicationEvidence): ApplicationFinding['severity'] {
  return policy.isQuick ? 'violation' : 'note'
}
