// `actorlog quorum`: the controller quorum, and how far its replicas lag.

import type { QuorumDescription, QuorumReplica } from '@actorlog/client'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { command, type Globals, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { withClient } from '../session.ts'

export function quorumCommand(io: Io): Command {
  const quorum = withGlobals(command('quorum', 'the controller quorum: status'))
  quorum.action((options: Record<string, unknown>) => status(io, globalsOf(options)))
  const statusCommand = withGlobals(
    command('status', 'show leader, voters, observers and lag'),
  ).action((_own: object, its: Command) => status(io, globalsOf(its.optsWithGlobals())))
  return quorum.addCommand(statusCommand)
}

async function status(io: Io, globals: Globals): Promise<void> {
  await withClient(io, globals, async ({ admin }) => {
    const quorum = await admin.describeQuorum({ timeout: globals.timeoutMs })
    io.stdout.write(globals.json ? jsonLine(quorum) : text(quorum, io.stdout.columns))
  })
}

function text(quorum: QuorumDescription, columns: number | undefined): string {
  const end = quorum.voters.find(({ replicaId }) => replicaId === quorum.leaderId)?.logEndOffset
  // The leader's timestamps are on its own clock, so "now" is the latest of them.
  const now = Math.max(
    ...[...quorum.voters, ...quorum.observers].map((each) => each.lastFetchedAt?.getTime() ?? 0),
  )
  const row = (role: string) => (replica: QuorumReplica) => [
    replica.replicaId,
    replica.replicaId === quorum.leaderId ? 'leader' : role,
    // The leader has not heard from it since its election.
    replica.logEndOffset < 0n ? '-' : replica.logEndOffset,
    end === undefined || replica.logEndOffset < 0n ? '-' : end - replica.logEndOffset,
    replica.lastCaughtUpAt === undefined ? '-' : `${now - replica.lastCaughtUpAt.getTime()} ms`,
  ]
  const rows = [...quorum.voters.map(row('follower')), ...quorum.observers.map(row('observer'))]
  const head = `leader ${quorum.leaderId}  epoch ${quorum.leaderEpoch}  high watermark ${quorum.highWatermark}`
  const heads = ['NODE', 'ROLE', 'LOG-END-OFFSET', 'LAG', 'CAUGHT-UP']
  return `${head}\n\n${table(heads, rows, columns)}`
}
