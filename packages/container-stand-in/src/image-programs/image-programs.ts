// `actorlog __image NAME …`: the programs behind the scripts in actorlog's image. Users do not call them.
import { usageError } from '@actorlog/cli/command-parts'
import type { RunCommand } from '@actorlog/cli/container-stand-in'
import type { Io } from '@actorlog/cli/io'
import { addToReport, requestNotes, withKeepAdvice } from './report-files.ts'

/** In a container of `exec --docker`, a failure also reaches that `exec`, with the option that avoids it. */
export async function runImageProgram(
  [name = '', ...args]: readonly string[],
  io: Io,
  run: RunCommand,
): Promise<number> {
  if (io.env['ACTORLOG_IMAGE'] !== '1') throw usageError("__image works only in actorlog's image")
  try {
    return (await runProgram(name, args, io, run)) ?? 0
  } catch (error) {
    if (error instanceof Error) {
      error.message = withKeepAdvice(io, error.message)
      addToReport(io, 'failures', error.message)
    }
    throw error
  }
}

async function runProgram(
  name: string,
  args: readonly string[],
  io: Io,
  run: RunCommand,
): Promise<number | undefined> {
  switch (name) {
    case 'install':
      return void (await (await import('./install.ts')).installImage(io))
    case 'launch':
      return await (await import('./launch.ts')).launchImage(args, io, run)
    case 'kafka-server-start':
      return await (await import('./launch.ts')).startServer(args, io, run)
    case 'kafka-storage':
      return void (await import('./storage.ts')).runStorage(args, io)
    case 'cub':
      return await (await import('./cub.ts')).runCub(args, io)
    case 'report':
      return void io.stdout.write(JSON.stringify({ isWritten: await requestNotes(io) }))
    default:
      throw usageError(`actorlog's image has no ${name === 'refuse' ? args[0] : name}`)
  }
}
