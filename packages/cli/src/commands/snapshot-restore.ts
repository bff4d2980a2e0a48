// `actorlog snapshot restore`: asks, runs the restore, and sees to it that it ends as all or nothing.

import { accessSync, constants, existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Client } from '@actorlog/client'
import { makeSnapshotFolder } from '@actorlog/user-io/state-folder'
import { plural, shellWord, someOf } from '@actorlog/user-io/text'
import { customAlphabet } from 'nanoid'
import type { Cutoff } from '../cutoff.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { confirmed } from '../output/confirmed.ts'
import { withReason } from '../output/error-report.ts'
import { onSameCluster } from '../output/suggestion.ts'
import { warner } from '../output/warning.ts'
import { withClient } from '../session.ts'
import { Guard, settleAnew } from '../snapshots/guard.ts'
import { planRestore, restoreSnapshot } from '../snapshots/restore.ts'
import type { SnapshotCounts } from '../snapshots/save.ts'
import type { Settlement } from '../snapshots/settle.ts'

/** Without the characters that Kafka confuses in the names of topics. */
const newId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 8)

/** What to restore. */
export interface RestoreJob {
  readonly path: string
  readonly keepsOthers: boolean
  readonly isSure: boolean
  /** Throws if the snapshot is not for the cluster at these addresses. */
  readonly check: (bootstrap: string | undefined) => Promise<void>
  /** The file of a snapshot. */
  readonly pathOf: (name: string) => string
}

/** Undefined if the user has not answered the question. */
export async function restore(
  io: Io,
  given: Globals,
  job: RestoreJob,
): Promise<SnapshotCounts | undefined> {
  const warn = warner(io, given)
  const id = newId()
  const backup = backupName(io, id)
  let globals = given
  let guard: Guard | undefined
  let last: Settlement | undefined
  const record = async (settlement: Settlement): Promise<void> => {
    guard ??= new Guard(io, io.program)
    await guard.order({ globals, settlement })
    last = settlement
  }
  const attempt = async (client: Client, cutoff: Cutoff): Promise<SnapshotCounts | undefined> => {
    const plan = await planRestore(client, job.path, job.keepsOthers, cutoff.signal)
    const topics = plan.replaced.length + plan.otherTopics.length
    const groups = plan.knownGroups.length + plan.otherGroups.length
    const question = `replace ${plural(topics, 'topic')} and ${plural(groups, 'group')}`
    if (!(await confirmed(io, job.isSure || topics + groups === 0, question))) return undefined
    return await restoreSnapshot(client, plan, {
      id,
      backupPath: job.pathOf(backup),
      cutoff,
      warn,
      record,
    })
  }
  /** Says what the cluster holds after a failure. */
  const takeBack = async (settlement: Settlement): Promise<string> => {
    const again = onSameCluster(io, `actorlog snapshot restore ${shellWord(backup)} --keep-others`)
    try {
      const reloaded = await settleAnew(io, globals, settlement, warn)
      const copy = existsSync(settlement.backupPath) ? `; the snapshot ${backup} has a copy` : ''
      if (reloaded.length === 0) return `the old data is still in the cluster${copy}`
      return `the old data of ${someOf(reloaded)} was put back, numbered from 0${copy}`
    } catch (error) {
      const failure = `cleaning up failed too (${error instanceof Error ? error.message : error})`
      return settlement.reload?.length
        ? `${failure}; to get the old data back: ${again}`
        : `the old data is still in the cluster, but ${failure}, which may leave ${someOf(settlement.deleteTopics)}`
    }
  }

  try {
    const counts = await withClient(
      io,
      given,
      async (client, cutoff, run, _connect, { bootstrap }) => {
        await job.check(bootstrap)
        // Another cluster may be started meanwhile.
        if (run !== undefined) globals = { ...given, name: run.name }
        return await attempt(client, cutoff).catch((error: unknown) => {
          throw cutoff.isReached ? cutoff.error('nothing was restored') : error
        })
      },
      { endsItself: true },
    ).catch(async (error: unknown) => {
      throw last === undefined || last.isRestored ? error : withReason(error, await takeBack(last))
    })
    if (last !== undefined) {
      await settleAnew(io, globals, last, warn).catch((error: unknown) => {
        throw withReason(error, 'the snapshot is restored, but other topics or groups may be left')
      })
    }
    return counts
  } finally {
    await guard?.dismiss()
  }
}

/** A name, so that `snapshot list` shows it; or a temporary file, where the home directory is read-only. */
function backupName(io: Io, id: string): string {
  const name = `before-restore-${id}`
  try {
    accessSync(makeSnapshotFolder(io.env), constants.W_OK)
    return name
  } catch {
    return join(tmpdir(), `actorlog-${name}.gz`)
  }
}
