// A cluster runs on with the version that has started it, so a command may meet one that lacks what the command needs.

import { version } from '@actorlog/user-io/version'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { FoundLife } from './find-life.ts'

/** Whether the run file, if there is one, is from a version other than this command's. */
export function isOfOtherVersion({ run }: FoundLife): boolean {
  return run !== undefined && run.version !== version
}

/** Without a claim, `stop` cannot reach the cluster either. */
export function otherVersionError({ name, claim, run, pids }: FoundLife): CommandError {
  const cure =
    claim === undefined
      ? `Stop it with the 'actorlog stop' of that version, or send SIGTERM to pid ${pids[0]}. Then start it again`
      : 'Stop it, and start it again with its flags'
  return new CommandError(
    `cluster "${name}" runs actorlog ${run?.version ?? 'of another version'}, and this command is of ${version}`,
    {
      code: 'REFUSED',
      exitCode: exitCodes.usage,
      why: [cure],
      tries: claim === undefined ? [] : [`actorlog stop --name ${name}`],
    },
  )
}
