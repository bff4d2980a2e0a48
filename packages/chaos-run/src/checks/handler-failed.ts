// The blocked keys, dead letters and failed runs of an application that is built on `actorlog/actors`.

import { plural, seconds } from '@actorlog/io-interfaces/wording'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { firstFaultMs } from '../facts/exposure.ts'
import { healedMs } from '../facts/progress.ts'
import { ITEMS_MAX, storyOf } from '../facts/story.ts'
import { type LibraryWork, libraryWorkOf, unreadLibraryTopic } from '../roles/library-work.ts'
import { type Check, type Doubt, earliestOfEach, type Found } from './finding.ts'
import { ledgerOf } from './ledger/ledger.ts'

const CORRECT = 'correct the handler, or throw a RefusalError'
const REMEDIES = {
  blocked: `${CORRECT} for what it cannot handle; if its next attempt would succeed, raise heal.within`,
  beforeFaults: `${CORRECT} if the failure is meant; if the test records do not fit, give real ones with --feed`,
  // A rare bug may first show during a fault, so only the user can tell which of the two an error is.
  underFaults: `if the error comes from the input, ${CORRECT}; if it comes from a fault, raise 'attempts' in the option 'retry'`,
}

export const handlerFailed: Check = {
  name: 'handler-failed',
  promise: 'no key stays blocked, and no handler or run fails for good',
  breach: 'a key stays blocked, or a handler or run fails for good',
  applies: ({ history }) => history.library.programs.length > 0 || undefined,
  find: (evidence) => {
    const failures = libraryWorkOf(evidence).filter((work) => isFailure(evidence, work))
    const kindOf = ({ state, owner }: LibraryWork): string => `${state} ${owner}`
    return earliestOfEach(failures, kindOf).map(([first]) => {
      const alike = failures.filter((each) => kindOf(each) === kindOf(first))
      return findingOf(evidence, first, alike)
    })
  },
  doubts: (evidence) => {
    const unread = unreadLibraryTopic(evidence)
    if (unread !== undefined)
      return [
        { reason: `${unread} could not be read to its end, and may have work that has failed` },
      ]
    const early = libraryWorkOf(evidence).filter(
      (work) => work.state === 'blocked' && !isFailure(evidence, work),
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

function isFailure(evidence: ApplicationEvidence, { state, atMs }: LibraryWork): boolean {
  const calmMs = evidence.endMs - Math.max(healedMs(evidence), atMs)
  return state === 'failed' || (state === 'blocked' && calmMs >= evidence.plan.healing.withinMs)
}

function findingOf(
  evidence: ApplicationEvidence,
  first: LibraryWork,
  all: readonly LibraryWork[],
): Found {
  const { history, others = [], plan, endMs } = evidence
  const { state, what, owner, atMs } = first
  const { rows } = ledgerOf(evidence)
  // If no input gets through, the test records may be at fault.
  const mayBeFeed = rows.length > 0 && rows.every(({ fate }) => fate !== 'delivered')
  const isBlocked = state === 'blocked'
  const ended = what === 'run' ? 'failed' : 'went to the dead letters'
  const happened = isBlocked
    ? `stayed blocked for ${seconds(plan.healing.withinMs)} without any fault`
    : ended
  const faultMs = Math.min(...[history, ...others].map(firstFaultMs))
  const errors = earliestOfEach(all, ({ error = '' }) => error)
    .slice(0, ITEMS_MAX)
    .map(([it, count]) => ({ atMs: it.atMs, text: `${exampleOf(it)} (${plural(count, what)})` }))
  return {
    severity: mayBeFeed ? 'note' : 'violation',
    blame: 'application',
    summary: (some) => `${some(what)} of ${owner} ${happened} (${exampleOf(first)})`,
    count: all.length,
    story: storyOf(errors, `the ${what} ${happened}`, isBlocked ? endMs : atMs),
    cause: 'poison-record',
    remedy: REMEDIES[isBlocked ? 'blocked' : atMs < faultMs ? 'beforeFaults' : 'underFaults'],
  }
}

function exampleOf({ id, error }: LibraryWork): string {
  return `${JSON.stringify(id)}${error === undefined ? '' : `: ${error}`}`
}
