// Opens the HTTP server of `start` or `console` on the first free one of its ports.

import type { ControlServer } from '@actorlog/http-api'
import { ownCommand } from '@actorlog/user-io'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { portTaken } from './failure.ts'
import { portOwner } from './port-owner.ts'

export async function serveOnFirstFree(
  serve: (port: number) => Promise<ControlServer>,
  ports: readonly number[],
  host: string | undefined,
  anyPortCommand: string = `${ownCommand()} start --console-port auto`,
): Promise<ControlServer> {
  let why: readonly string[] = []
  for (const port of ports) {
    try {
      return await serve(port)
    } catch (error) {
      const code = error instanceof Error && 'code' in error ? error.code : undefined
      if (code === 'EADDRNOTAVAIL')
        throw usageError(`--console-host: this machine does not have the address ${host}`)
      // Looking for the owner takes time, and only the last port is reported.
      const taken =
        code === 'EADDRINUSE' && port === ports.at(-1) && portTaken(port, portOwner(port))
      const reason = error instanceof Error ? error.message : String(error)
      why = taken ? [taken.what, ...(taken.why ?? [])] : [reason]
    }
  }
  throw new CommandError(`cannot serve the console on port ${ports[0]}`, {
    code: 'PORT_TAKEN',
    exitCode: exitCodes.taken,
    why,
    tries: [anyPortCommand],
  })
}
