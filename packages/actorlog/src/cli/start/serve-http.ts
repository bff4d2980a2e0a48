// Opens the HTTP server of `start` or `console` on the first free one of its ports.

import type { ControlServer } from '../../server/control/control-server.ts'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'

export async function serveOnFirstFree(
  serve: (port: number) => Promise<ControlServer>,
  ports: readonly number[],
  host: string | undefined,
  anyPortCommand = 'actorlog start --console-port auto',
): Promise<ControlServer> {
  let reason = ''
  for (const port of ports) {
    try {
      return await serve(port)
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'EADDRNOTAVAIL')
        throw usageError(`--console-host: this machine does not have the address ${host}`)
      reason = error instanceof Error ? error.message : String(error)
    }
  }
  throw new CommandError(`cannot serve the console on port ${ports[0]}`, {
    code: 'PORT_TAKEN',
    exitCode: exitCodes.taken,
    why: [reason],
    tries: [anyPortCommand],
  })
}
