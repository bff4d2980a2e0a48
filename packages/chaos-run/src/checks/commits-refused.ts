// A consumer none of whose commits succeeds. Its output is complete, and each restart repeats all of it.

import { plural } from '@actorlog/io-interfaces/wording'
import { errorCodes, errorOf } from '@actorlog/protocol'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, within } from '../facts/exposure.ts'
import { firstOf, storyOf } from '../facts/story.ts'
import { type Check, type Doubt, earliestOfEach, type Found } from './finding.ts'
import { commitRemedy } from './remedies.ts'
import { refusalText, versionRemedy } from './version-refused.ts'

/** After one refusal a client may try another version, or join its group again. */
const REFUSALS_MIN = 2
/** Not retriable by their codes, but a client commits again once it has its new assignment or epoch. */
const REJOINING: readonly number[] = [
  errorCodes.REBALANCE_IN_PROGRESS,
  errorCodes.STALE_MEMBER_EPOCH,
]

export const commitsRefused: Check = {
  name: 'commits-refused',
  promise: 'commits succeed',
  breach: 'commits are refused',
  isQuick: true,
  applies: ({ history }) =>
    history.protocol.committedGroups.size > 0 ||
    (history.groups.size > 0 && !history.reads.some(({ isShared }) => isShared)
      ? false
      : undefined),
  // A consumer that is too slow for its group has its own finding, with a better remedy.
  find: (evidence, known) =>
    known.some(({ check }) => check === 'consumer-livelocked')
      ? []
      : [...refusedForVersion(evidence), ...refusedWithError(evidence)],
  doubts,
}

const ENDING = 'no commit succeeded, so each restart begins where the first one did'

/** No later commit can succeed either. */
export function refusedForVersion({ history: { protocol } }: ApplicationEvidence): Found[] {
  const refused = [...protocol.refusedVersions.values()].find(
    ({ api, count }) => api.endsWith('OffsetCommit') && count >= REFUSALS_MIN,
  )
  if (refused === undefined || protocol.committedGroups.size > 0) return []
  return [
    {
      severity: 'violation',
      blame: 'application',
      summary: `no commit succeeded: ${refused.api} v${refused.version} was refused ${plural(refused.count, 'time')}`,
      count: 0,
      story: storyOf([{ atMs: refused.atMs, text: refusalText(refused) }], ENDING),
      remedy: versionRemedy(refused),
    },
  ]
}

function refusedWithError({ history }: ApplicationEvidence): Found[] {
  const { refusedCommits, committedGroups } = history.protocol
  const faults = disturbancesOf(history)
  const refusals = [...refusedCommits.values()]
    .filter(({ group }) => !committedGroups.has(group))
    .map((each) => {
      const isTemporary = errorOf(each.errorCode).retriable || REJOINING.includes(each.errorCode)
      const calm = each.times.filter((atMs) => within(faults, atMs, atMs).length === 0)
      return { ...each, isLasting: !isTemporary && calm.length >= REFUSALS_MIN }
    })
  // A temporary error at the start must not hide one that stays.
  const lasting = new Set(refusals.flatMap(({ group, isLasting }) => (isLasting ? group : [])))
  const shown = refusals.filter(({ group, isLasting }) => isLasting || !lasting.has(group))
  return earliestOfEach(shown, ({ group }) => group).map(
    ([{ group, errorCode, count, atMs, isLasting }]) => {
      const { name } = errorOf(errorCode)
      return {
        severity: isLasting ? 'violation' : 'note',
        blame: 'application',
        summary: `no commit of group ${group} succeeded: ${plural(count, 'commit')} refused with ${name}`,
        count: 0,
        story: storyOf([{ atMs, text: `a commit was refused with ${name}` }], ENDING),
        remedy: commitRemedy(
          errorCode,
          history.reads.some(({ commits }) =>
            commits.some((it) => it.group === group && it.isOfMember),
          ),
        ),
      }
    },
  )
}

/** Faults and temporary errors excuse a refusal, but the run has not shown that this application can commit. */
function doubts({ history: { protocol } }: ApplicationEvidence): Doubt[] {
  const refusals = [...protocol.refusedCommits.values()]
  const count = refusals.reduce((sum, each) => sum + each.count, 0)
  if (count < REFUSALS_MIN || protocol.committedGroups.size > 0) return []
  const names = [...new Set(refusals.map(({ errorCode }) => errorOf(errorCode).name))]
  return [{ reason: `no commit succeeded: all ${count} were refused, with ${firstOf(names)}` }]
}
