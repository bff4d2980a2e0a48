// What `status` says about a cluster's past and its files, which the brokers themselves do not know.

import { shortPath } from '@actorlog/user-io/state-folder'
import { plural } from '@actorlog/user-io/text'
import { version } from '@actorlog/user-io/version'
import { listed } from './claim.ts'
import { type FoundLife, stateText } from './find-life.ts'

/** The fields that `status --json` gets from the claim. */
export function lifeFields({ state, claim, run }: FoundLife): object {
  if (claim === undefined) return { state }
  const { restarts, deaths } = claim.life
  return {
    state,
    project: claim.project,
    restarts,
    restartedAt: deaths.at(-1)?.at ?? null,
    hasLostData: restarts > 0 && run?.folder === undefined,
  }
}

export function lifeNotes(life: FoundLife): string[] {
  const { state, claim, run } = life
  const notes = state === 'stopping' ? [stateText(life)] : []
  const death = claim?.life.deaths.at(-1)
  if (claim !== undefined && death !== undefined) {
    const { restarts } = claim.life
    const when = new Date(death.at).toISOString().replace(/\.\d+/, '')
    const count = restarts > 1 ? ` (${plural(restarts, 'restart')} in all)` : ''
    const loss =
      run?.folder === undefined ? '; the cluster is in memory, and lost its data then' : ''
    notes.push(
      `the brokers were started again at ${when}, after their process died of ${death.how}${count}${loss}`,
    )
  }
  if (run?.version !== undefined && run.version !== version)
    notes.push(`the cluster runs actorlog ${run.version}; stop and start it to get ${version}`)
  return [...notes, ...filesNotes(life)]
}

export function filesNotes({ claim }: FoundLife): string[] {
  if (claim?.files === undefined) return []
  const { installed, copy } = claim.files
  if (!hasCode(copy ?? installed)) {
    return [
      `the cluster's program files are gone from ${shortPath(copy ?? installed)}: it cannot restart, and requests may fail; 'actorlog stop' still works`,
    ]
  }
  if (hasCode(installed)) return []
  return [
    `the package that started the cluster is gone from ${shortPath(installed)}; the cluster runs on its own copy`,
  ]
}

/** V8's cached code may have been written while the folder was being removed. */
function hasCode(folder: string): boolean {
  return listed(folder).some((entry) => /\.[jt]s$/.test(entry))
}
