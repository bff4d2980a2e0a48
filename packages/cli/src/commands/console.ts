// `actorlog console`: the web console for any Kafka cluster, or the address of the running cluster's own.

import { consoleUrlOf, serveConsole } from '@actorlog/http-api'
import { ConsoleContext } from '@actorlog/http-api/console'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import type { RunFile } from '../control/run-file.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { connectionWords, sameCommand } from '../output/suggestion.ts'
import { expectRegistryOfBrokers, findRegistry } from '../schemas/find-registry.ts'
import { registryUrlOption } from '../schemas/registry-flags.ts'
import { withClient } from '../session.ts'
import { consolePortOption, httpOptions } from '../start/console-flags.ts'
import { hasKeys } from '../start/keys.ts'
import { openInBrowser } from '../start/open-in-browser.ts'
import { serveOnFirstFree } from '../start/serve-http.ts'

type Flags = {
  readonly open: boolean
  readonly consolePort?: string
  readonly consoleHost?: string
  readonly schemaRegistry?: string
}

export function consoleCommand(io: Io): Command {
  return withGlobals(command('console', 'open the web console, for any Kafka cluster'), {
    isEndless: true,
  })
    .addOption(consolePortOption())
    .option('--console-host <address>', 'also listen on this address, without TLS')
    .addOption(registryUrlOption())
    .option('--no-open', 'do not open the console in a browser')
    .action(async (flags: Flags) => {
      const globals = globalsOf(flags)
      const { ports = [0], host } = httpOptions(flags)
      const announce = (consoleUrl: string): void => {
        io.stdout.write(globals.json ? jsonLine({ event: 'ready', consoleUrl }) : `${consoleUrl}\n`)
        if (flags.open && hasKeys(io) && !globals.json) openInBrowser(consoleUrl)
      }
      const isUsual = (flags.consolePort ?? flags.consoleHost ?? flags.schemaRegistry) === undefined
      await withClient(io, globals, async (client, cutoff, run, connect, { bootstrap }) => {
        const own =
          run && isUsual && !globals.client.sasl
            ? await ownConsoleOf(run, cutoff.signal)
            : undefined
        if (own !== undefined) return announce(own)
        // It has shown that the addresses and the credentials are right.
        await client.close()
        await expectRegistryOfBrokers(io, globals, flags.schemaRegistry, bootstrap)
        const registry = await findRegistry(io, globals, flags.schemaRegistry)
        const context = new ConsoleContext({ connect, registry, flags: connectionWords(io) })
        const server = await serveOnFirstFree(
          (port) => serveConsole(context, port, host),
          ports,
          host,
          sameCommand(io, { add: ['--console-port', 'auto'] }),
        )
        try {
          announce(consoleUrlOf(server))
          if (!globals.quiet && !globals.json)
            io.stderr.write(
              'Whoever has this address acts with your credentials. Ctrl-C ends the console.\n',
            )
          await new Promise<void>((resolve) => cutoff.onReached(resolve))
        } finally {
          await server.close()
        }
      })
    })
}

/** It has more pages. Undefined if the cluster was started with `--no-console`. */
async function ownConsoleOf(
  { control }: RunFile,
  signal: AbortSignal,
): Promise<string | undefined> {
  const url = `http://127.0.0.1:${control.port}`
  const response = await fetch(url, { signal })
  await response.body?.cancel()
  return response.ok ? consoleUrlOf({ url, token: control.token }) : undefined
}
