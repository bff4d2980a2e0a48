// The blocked keys, dead letters and failed runs of an application that is built on `actorlog/actors`.

import { plural, seconds } from '@actorlog/ports/wording'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, within } from '../facts/exposure.ts'
import { healedMs } from '../facts/progress.ts'
import { storyOf } from '../facts/story.ts'
import { type LibraryWork, libraryWorkOf, unreadLibraryTopic } from '../roles/library-work.ts'
import { type Check, type Doubt, earliestOfEach, type Found } from './finding.ts'
import { ledgerOf } from './ledger/ledger.ts'
import { fetchedMs } from './ledger/releases.ts'

/** A request, or a message that names no input, may have been on its way for so long before it failed. */
const UNKNOWN_WAY_MS = 60_000

/** `stuck`: it is still blocked after its time. `bug`: it has failed without a fault. `outage`: during a fault. */
type Failure = 'stuck' | 'bug' | 'outage'

const REMEDIES: Readonly<Record<Failure, string>> = {
  stuck:
    'correct the handler, or throw a RefusalError for what it cannot handle; if its next attempt would succeed, raise heal.within',
  bug: 'correct the handler, or throw a RefusalError if the failure is meant; if the test records do not fit, give real ones with --feed',
  outage:
    "nothing is lost, but a person must retry that work; to outlast the fault, raise 'attempts' in the option 'retry'",
}

export const handlerFailed: Check = {
  name: 'handler-failed',
  promise: 'no key stays blocked, and no handler or run fails without a fault',
  applies: ({ history }) => history.library.programs.length > 0 || undefined,
  find: (evidence) => {
    const cases = libraryWorkOf(evidence).flatMap((work) => {
      const failure = failureOf(evidence, work)
      return failure ? { ...work, failure } : []
    })
    // An error that also comes without a fault is not due to one.
    const bugs = new Set(cases.flatMap(({ failure, error }) => (failure === 'bug' ? error : [])))
    const told = cases.filter(({ failure, error }) => failure !== 'outage' || !bugs.has(error))
    return earliestOfEach(told, ({ failure, owner }) => `${failure} ${owner}`).map(
      ([first, count]) => findingOf(evidence, first, count),
    )
  },
  doubts: (evidence) => {
    const unread = unreadLibraryTopic(evidence)
    if (unread !== undefined)
      return [
        { reason: `${unread} could not be read to its end, and may have work that has failed` },
      ]
    const early = libraryWorkOf(evidence).filter(
      (work) => work.state === 'blocked' && !failureOf(evidence, work),
    )
    return earliestOfEach(early, ({ owner }) => owner).map(
      ([first, count]): Doubt => ({
        reason: `${plural(count, first.what)} of ${first.owner} had failed, and waited for another attempt at the end (${exampleOf(first)})`,
        needs: 'time',
      }),
    )
  },
}

/** Whether a key waits for the next attempt at a handler that has failed. */
export function hasBlockedKey(evidence: ApplicationEvidence): boolean {
  return libraryWorkOf(evidence).some(({ state }) => state === 'blocked')
}

function failureOf(evidence: ApplicationEvidence, work: LibraryWork): Failure | undefined {
  const { history, others = [], plan, endMs } = evidence
  if (work.state === 'blocked')
    return endMs - Math.max(healedMs(evidence), work.atMs) >= plan.healing.withinMs
      ? 'stuck'
      : undefined
  if (work.state !== 'failed') return undefined
  const faults = [history, ...others].flatMap(disturbancesOf).filter(({ kind }) => kind !== 'exit')
  return within(faults, arrivedMs(evidence, work), work.atMs)[0] ? 'outage' : 'bug'
}

function arrivedMs({ history }: ApplicationEvidence, { entries, atMs }: LibraryWork): number {
  const input = entries[0]?.inputs[0]?.located
  return input ? fetchedMs(history.readsOf(input), input.record.offset) : atMs - UNKNOWN_WAY_MS
}

function findingOf(
  evidence: ApplicationEvidence,
  first: LibraryWork & { readonly failure: Failure },
  count: number,
): Found {
  const { failure, what, owner, atMs } = first
  const { rows } = ledgerOf(evidence)
  // If no input gets through, the test records may be at fault.
  const mayBeFeed = rows.length > 0 && rows.every(({ fate }) => fate !== 'delivered')
  const ended = what === 'run' ? 'failed' : 'went to the dead letters'
  const happened = {
    stuck: `stayed blocked for ${seconds(evidence.plan.healing.withinMs)} without any fault`,
    bug: `${ended} without any fault`,
    outage: `${ended} during a fault`,
  }[failure]
  const taken = failure === 'stuck' ? [{ atMs, text: `${owner} had taken it` }] : []
  return {
    severity: failure === 'outage' || mayBeFeed ? 'note' : 'violation',
    blame: 'application',
    summary: (some) => `${some(what)} of ${owner} ${happened} (${exampleOf(first)})`,
    count,
    story: storyOf(taken, `the ${what} ${happened}`, failure === 'stuck' ? evidence.endMs : atMs),
    ...(failure !== 'outage' && { cause: 'poison-record' }),
    remedy: REMEDIES[failure],
  }
}

function exampleOf({ id, error }: LibraryWork): string {
  return `${JSON.stringify(id)}${error === undefined ? '' : `: ${error}`}`
}
