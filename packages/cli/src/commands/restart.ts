// `actorlog restart`: afterwards the cluster runs anew, as it was started, whichever state it was in.

import { checkedName } from '@actorlog/user-io/state-folder'
import type { Command } from 'commander'
import { startedName } from '../control/find-control.ts'
import { findLife } from '../control/find-running.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { hasProcesses } from '../life/life-cycle.ts'
import { expectMeantToEnd } from '../project/deletion-target.ts'
import { type RestartFlags, restartRunning } from '../restart/restart-running.ts'
import { startAgain } from '../restart/start-again.ts'

export function restartCommand(io: Io): Command {
  const restart = command(
    'restart',
    'stop the cluster, and start it again as it was started',
    'stops',
  )
  return withGlobals(restart, { talks: false })
    .option('--now', 'stop as with `stop --now`')
    .option('-y, --yes', 'do not ask before a cluster in memory loses its data')
    .action(async (flags: RestartFlags & Record<string, unknown>) => {
      const globals = globalsOf(flags)
      const given = await startedName(io, globals, 'restart')
      const life = await findLife(io, given)
      if (given !== undefined && life !== undefined) await expectMeantToEnd(io, life)
      if (life !== undefined && hasProcesses(life.state))
        await restartRunning(io, globals, life, flags)
      else await startAgain(io, globals, checkedName(life?.name ?? 'default'))
    })
}
