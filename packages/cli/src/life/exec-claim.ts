// Gives the cluster of `exec` a name, by which other terminals list, reach and stop it.

import type { Cluster } from '@actorlog/cluster-api'
import { isProcessAlive, markProcess } from '@actorlog/io-node'
import type { Warn } from '@actorlog/user-io'
import { checkedName } from '@actorlog/user-io/state-folder'
import { systemErrorText } from '@actorlog/user-io/text'
import type { Io } from '../io.ts'
import { projectFolder } from '../project/project-folder.ts'
import { runFileOf } from '../start/run-file-of.ts'
import type { StartOptions } from '../start/start-options.ts'
import { claimedNames, clear, OwnClaim } from './claim.ts'
import { step } from './life-cycle.ts'

const LOOK_MS = 200
const GENERATED = /^exec-\d+(-\d+)?$/

/** The name is free again when this is disposed. */
export interface ExecClaim extends Disposable {
  readonly name: string
  /** Records where the cluster serves. */
  announce(cluster: Cluster): void
  /** Records the command's process, for `stop --now`. */
  commandStarted(pid: number): void
}

/** Undefined if no name was asked for and the state folder cannot be written: tests run without it too. */
export async function claimForExec(
  env: Io['env'],
  given: unknown,
  options: StartOptions,
  warn: Warn,
): Promise<ExecClaim | undefined> {
  const project = projectFolder(options.configFile)
  const own =
    typeof given === 'string'
      ? await claimGiven(env, checkedName(given), project)
      : claimGenerated(env, project, warn)
  if (own === undefined) return undefined
  // `actorlog stop` does what SIGTERM does, also on Windows. A second SIGTERM would end this process at once.
  const timer = setInterval(() => {
    if (own.stopRequest === undefined) return
    clearInterval(timer)
    own.update({ life: step(own.claim.life, { type: 'brokersStopping' }).life })
    process.emit('SIGTERM', 'SIGTERM')
  }, LOOK_MS).unref()
  const { name } = own.claim
  return {
    name,
    announce(cluster) {
      const { url, token } = cluster.http
      const control = { port: Number(new URL(url).port), token }
      const run = runFileOf({ ...options, name }, cluster.ownBrokers, control, cluster.ownRegistry)
      const { life } = step(own.claim.life, { type: 'ready' })
      own.update({ life, run, folder: options.folder })
    },
    commandStarted: (pid) => own.update({ child: markProcess(pid) }),
    [Symbol.dispose]() {
      clearInterval(timer)
      own.release()
    },
  }
}

async function claimGiven(env: Io['env'], name: string, project: string): Promise<OwnClaim> {
  const { claimName, nameTaken } = await import('./claim-name.ts')
  const own = await claimName(env, { name, command: 'exec', project })
  if (own instanceof OwnClaim) return own
  throw nameTaken(own, [], 'actorlog exec --name other -- …')
}

function claimGenerated(env: Io['env'], project: string, warn: Warn): OwnClaim | undefined {
  try {
    // No later start asks for the name of an `exec` that was killed, so its claim would stay for good.
    for (const name of claimedNames(env)) if (GENERATED.test(name)) clearIfDead(env, name)
    for (let number = 1; ; number++) {
      const name = `exec-${process.pid}${number === 1 ? '' : `-${number}`}`
      const own = OwnClaim.take(env, { name, command: 'exec', project })
      if (own !== undefined) return own
    }
  } catch (error) {
    warn(`other terminals will not find this cluster: ${systemErrorText(error) ?? String(error)}`)
    return undefined
  }
}

/** Looks at the pid first: to identify a living process takes time outside Linux. */
function clearIfDead(env: Io['env'], name: string): void {
  if (!isProcessAlive(Number(name.split('-')[1]))) clear(env, name)
}
