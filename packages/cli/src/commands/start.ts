// `actorlog start`: a cluster on this machine. This process only supervises: the cluster runs in another one, which is
// restarted if it crashes.

import { dirname } from 'node:path'
import type { Warn } from '@actorlog/user-io'
import { checkedName, shortPath } from '@actorlog/user-io/state-folder'
import { type Command, Option } from 'commander'
import { readRunFile } from '../control/run-file.ts'
import { command, type Globals, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { type Claim, OwnClaim } from '../life/claim.ts'
import { claimName, nameTaken } from '../life/claim-name.ts'
import type { FoundLife } from '../life/find-life.ts'
import { copyProgram } from '../life/program-copy.ts'
import { warner } from '../output/warning.ts'
import { keepingBorrowedData, warnOfSharedCluster } from '../project/borrowed-data.ts'
import { foreignDataWarning, ownNameAdvice } from '../project/data-owner.ts'
import { nameInFile } from '../project/name-in-file.ts'
import { fileOfStart } from '../project/project-file.ts'
import { projectFolder } from '../project/project-folder.ts'
import { recordName } from '../project/recorded-name.ts'
import { changedFileWarning, startedConfig } from '../project/started-config.ts'
import { recordStart } from '../restart/last-start.ts'
import { attended, showReady } from '../start/attended.ts'
import { type FlagDefaults, withClusterFlags } from '../start/cluster-flags.ts'
import { consolePortOption, httpOptions } from '../start/console-flags.ts'
import { DETACHED_FLAG, detach, receivedHandover, reportStart } from '../start/detach.ts'
import type { FromCluster } from '../start/messages.ts'
import { expectFreePorts } from '../start/ports.ts'
import { startOptions } from '../start/start-flags.ts'
import type { StartOptions } from '../start/start-options.ts'

type Options = Record<string, unknown>

const DEFAULTS: FlagDefaults = { port: '9092', registryPort: '8081' }

export function startCommand(io: Io, exit: (code: number) => void): Command {
  const start = command('start', 'start a Kafka-compatible cluster on this machine')
  return withClusterFlags(withGlobals(start, { talks: false }), DEFAULTS)
    .addOption(consolePortOption())
    .option('--no-console', 'do not serve the web console')
    .option('-d, --detach', 'run in the background')
    .option('--if-not-running', 'succeed if the cluster is running already; wait if it is starting')
    .addOption(new Option(DETACHED_FLAG).hideHelp())
    .action(async (flags: Options) => {
      const globals = globalsOf(flags)
      if (flags['detachedProcess'] !== true) return await claimAndStart(io, globals, flags, exit)
      const { options, claim } = await receivedHandover()
      const attendance = { heard: reportStart, isDetached: true }
      exit(await attended(io, globals, options, new OwnClaim(io.env, claim), attendance))
    })
}

/** Does what `start` does with these flags. `isNamed`: the user has given the name, which lifts the guards. */
export async function claimAndStart(
  io: Io,
  globals: Globals,
  flags: Options,
  exit: (code: number) => void,
  isNamed: boolean = globals.name !== undefined,
): Promise<void> {
  const warn = warner(io, globals)
  const found = await fileOfStart(flags, io.env, warn)
  const file = found.used
  const fileName = file && (await nameInFile(file, io.env))
  if (file !== undefined) {
    await recordName(io.env, file, fileName).catch((error: unknown) =>
      warn(`the name in ${file} was not recorded for other commands: ${error}`),
    )
  }
  const name = checkedName(globals.name ?? fileName ?? 'default')
  const config = await startedConfig(file, name === fileName)
  const wanted = { name, command: 'start', project: projectFolder(file), config } as const
  const image =
    io.env['ACTORLOG_IMAGE'] === '1' ? await io.containerStandIn.imageStart() : undefined
  const optionsOf = async (): Promise<StartOptions> => {
    const read = (from: Io, added: object, onWarning: Warn): Promise<StartOptions> =>
      startOptions(from, { ...added, ...flags, name }, onWarning, { file: found })
    const options = await (image?.imageOptions(io, globals, flags, read) ?? read(io, {}, warn))
    return { ...options, http: httpOptions({ consolePort: options.consolePort, ...flags }) }
  }
  const ensuring = flags['ifNotRunning'] === true && (await import('../life/ensure-running.ts'))
  const own = await (ensuring
    ? ensuring.claimOrAwait(io, globals, wanted)
    : claimName(io.env, wanted))
  if (!(own instanceof OwnClaim)) {
    // Wrong arguments are reported whether the cluster runs or not.
    const options = await optionsOf()
    const foreign = foreignLines(io, own, options, wanted)
    if (!ensuring) throw nameTaken(own, foreign)
    const changed = own.claim && changedFileWarning(own.claim, config)
    if (foreign.length > 0) warn(foreign.join('. '))
    else if (changed !== undefined) warn(changed)
    return await ensuring.showRunning(io, globals, own, options)
  }
  const options = await prepared(io, globals, own, async () => {
    const options = await optionsOf()
    await expectFreePorts(options, 'start', io.env)
    if (isNamed) return options
    if (file !== undefined && name !== 'default')
      await warnOfSharedCluster(io, { path: file, name })
    return flags['dir'] === undefined ? keepingBorrowedData(io, file, options) : options
  })
  try {
    recordStart(io, own.claim, flags, options)
  } catch (error) {
    warn(`the flags of this start were not recorded for restart: ${error}`)
  }
  const heard = (message: FromCluster): void => {
    if (message.type === 'ready') image?.showImageReady(io, globals, options, message.ready)
  }
  if (flags['detach'] !== true) return exit(await attended(io, globals, options, own, { heard }))
  const ready = await detach(io, globals, options, own, io.program)
  showReady(io, globals, ready, { keys: false, pid: readRunFile(io.env, name)?.pid })
}

/** Does what lies between the claim and the supervisor, and gives the name up if that fails. */
export async function prepared(
  io: Io,
  globals: Globals,
  own: OwnClaim,
  optionsOf: () => Promise<StartOptions>,
): Promise<StartOptions> {
  const warn = warner(io, globals)
  try {
    const options = await optionsOf()
    const { project, config } = own.claim
    const foreign = foreignDataWarning(
      io.env,
      { ...options, isNamedByFile: config?.isNaming },
      project,
    )
    if (foreign !== undefined) warn(foreign)
    own.update({ folder: options.folder, files: copyProgram(io.env, dirname(io.program), warn) })
    return options
  } catch (error) {
    own.release()
    throw error
  }
}

/** What to say if another project has started the cluster that has our name. */
function foreignLines(
  io: Io,
  life: FoundLife,
  options: StartOptions,
  { project, config }: Pick<Claim, 'project' | 'config'>,
): string[] {
  const starter = life.claim?.project
  if (starter === undefined || starter === project) return []
  return [
    `cluster "${life.name}" was started by the project ${shortPath(starter)}`,
    ownNameAdvice(io.env, { ...options, isNamedByFile: config?.isNaming }, project),
  ]
}
