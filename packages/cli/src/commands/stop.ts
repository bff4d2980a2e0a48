// `actorlog stop`: ends a cluster in any state, cleanly if it can, and waits until it has ended.

import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { startedName } from '../control/find-control.ts'
import { findLife } from '../control/find-running.ts'
import { withCutoff } from '../cutoff.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { endCluster, forget } from '../life/end-cluster.ts'
import {
  type FoundLife,
  lifeOf,
  notRunning,
  pidsText,
  soleOrDefault,
  startedLives,
  unknownText,
} from '../life/find-life.ts'
import { answer, hasProcesses } from '../life/life-cycle.ts'
import { warner } from '../output/warning.ts'
import { expectMeantToEnd } from '../project/deletion-target.ts'
import { belongsText, expectOwn, otherCheckout } from '../project/ownership.ts'
import { projectFolder } from '../project/project-folder.ts'
import { namingFile } from '../project/project-name.ts'
import { ProgressWatch } from '../start/progress.ts'

export function stopCommand(io: Io): Command {
  return withGlobals(command('stop', 'shut the cluster down cleanly', 'stops'), { talks: false })
    .option('--now', 'stop as in a crash, and kill the processes if they do not respond')
    .option('--if-running', 'succeed if the cluster is stopped already')
    .action(async (options: Record<string, unknown>) => {
      const globals = globalsOf(options)
      const isOptional = options['ifRunning'] === true
      const given = await startedName(io, globals, 'stop')
      const { life, owner }: Meant =
        isOptional && given === undefined
          ? await findOwnLife(io)
          : { life: await findLife(io, given) }
      const verdict = answer(isOptional ? 'stop --if-running' : 'stop', life?.state ?? 'absent')
      if (life === undefined || verdict === 'notRunning') throw notRunning(io.env, life)
      const { name } = life
      const say = (text: string, stopped: boolean, ms: number, killed: number[]): void => {
        if (globals.json) io.stdout.write(jsonLine({ name, stopped, ms, killed }))
        else if (!globals.quiet) io.stderr.write(`${text}\n`)
      }
      if (owner !== undefined) {
        warner(
          io,
          globals,
        )(`${belongsText(name, owner)}, and is left running: to stop it, add --name ${name}`)
        return say('this folder has no running cluster', false, 0, [])
      }
      if (verdict === 'done') {
        const unknown = unknownText(life.claim)
        if (unknown !== undefined) warner(io, globals)(unknown)
        else if (life.claim !== undefined) forget(io.env, life.claim)
        return say(`cluster "${name}" is not running`, false, 0, [])
      }
      if (given !== undefined) await expectMeantToEnd(io, life)
      const begun = performance.now()
      const killed = await withCutoff(io, globals.timeoutMs, (cutoff) => {
        const progress = new ProgressWatch(io, globals, cutoff)
        const stopping = {
          io,
          now: options['now'] === true,
          cutoff,
          progress,
          warn: warner(io, globals),
        }
        return endCluster(life, stopping).finally(() => progress.end())
      })
      const ms = Math.round(performance.now() - begun)
      const force = killed.length === 0 ? '' : `; it did not respond: killed ${pidsText(killed)}`
      say(`stopped "${name}" in ${ms} ms${force}`, true, ms, killed)
    })
}

interface Meant {
  readonly life: FoundLife | undefined
  /** The other checkout that has started the cluster. */
  readonly owner?: string | undefined
}

/** A script may run `stop --if-running` twice. The second call must not end another project's cluster. */
async function findOwnLife(io: Io): Promise<Meant> {
  const file = await namingFile(io)
  const life = await (file === undefined ? unnamedLife(io) : lifeOf(io.env, file.name))
  const isRunning = life.claim !== undefined && hasProcesses(life.state)
  const owner = isRunning ? otherCheckout(life.claim, file) : undefined
  if (owner === undefined) expectOwn(io, life, file)
  return { life, owner }
}

async function unnamedLife({ env }: Io): Promise<FoundLife> {
  const project = projectFolder(undefined)
  const lives = await startedLives(env, 'quick')
  const own = lives.filter((it) => it.name === 'default' || it.claim?.project === project)
  const sure = await Promise.all(own.map(({ name }) => lifeOf(env, name)))
  return (
    soleOrDefault(sure.filter(({ state }) => hasProcesses(state))) ?? (await lifeOf(env, 'default'))
  )
}
