// `actorlog demo`: a first look. Three brokers in memory, a shop that uses them, and the console.

import { checkedName } from '@actorlog/user-io/state-folder'
import type { Command } from 'commander'
import { runShop, shopTopics } from '../demo/shop.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { OwnClaim } from '../life/claim.ts'
import { claimName, nameTaken } from '../life/claim-name.ts'
import { projectFolder } from '../project/project-folder.ts'
import { USUAL_REGISTRY_PORT } from '../schemas/registry-flags.ts'
import { attended } from '../start/attended.ts'
import { consolePortOption, httpOptions } from '../start/console-flags.ts'
import { hasKeys } from '../start/keys.ts'
import type { FromCluster } from '../start/messages.ts'
import { openInBrowser } from '../start/open-in-browser.ts'
import { expectFreePorts } from '../start/ports.ts'
import { startOptions } from '../start/start-flags.ts'
import { prepared } from './start.ts'

/** Few internal partitions keep the pages readable, and retention bounds a demo that is left running. */
const settings = [
  'offsets.topic.num.partitions=3',
  'log.retention.bytes=16777216',
  'log.segment.bytes=4194304',
  'transaction.state.log.num.partitions=3',
  // The shop's ACLs are there to be looked at: a client without a password may do everything.
  'super.users=User:ANONYMOUS',
]

export function demoCommand(io: Io, exit: (code: number) => void): Command {
  const summary = 'start a cluster in memory, with sample traffic and the console'
  return withGlobals(command('demo', summary), { talks: false })
    .addOption(consolePortOption())
    .option('-p, --port <port>', 'port of the first broker, or auto; default: 9092 if it is free')
    .option('--no-open', 'do not open the console in a browser')
    .action(async (flags: Record<string, unknown>) => {
      const globals = globalsOf(flags)
      const fixed = {
        memory: true,
        acl: true,
        config: false,
        topic: shopTopics,
        set: settings,
        name: checkedName(globals.name ?? 'demo'),
      }
      const http = httpOptions(flags)
      const project = projectFolder(undefined)
      const own = await claimName(io.env, { name: fixed.name, command: 'start', project })
      if (!(own instanceof OwnClaim)) throw nameTaken(own)
      const options = await prepared(io, globals, own, async () => {
        const usual = await startOptions(io, { ...flags, ...fixed })
        try {
          await expectFreePorts(usual)
          return usual
        } catch (error) {
          if (flags['port'] !== undefined) throw error
          return await startOptions(io, { ...flags, ...fixed, port: 'auto' })
        }
      })
      // The shop's entities warn when their cluster breaks or stops, which is no news to whoever causes it.
      process.removeAllListeners('warning')
      // The shop's last requests would wait up to two minutes for the cluster that has stopped.
      io.exitWhenDone?.()
      let traffic = new AbortController()
      let opens = flags['open'] !== false && hasKeys(io) && !globals.json
      const served = {
        http,
        schemaRegistryPorts: flags['port'] === 'auto' ? [0] : [USUAL_REGISTRY_PORT, 0],
      }
      const heard = (message: FromCluster): void => {
        if (message.type === 'stopping' || message.type === 'ready') traffic.abort()
        if (message.type !== 'ready') return
        const { consoleUrl } = message.ready
        traffic = new AbortController()
        void runShop(message.ready, traffic.signal)
        if (opens && consoleUrl !== undefined) openInBrowser(consoleUrl)
        opens = false
      }
      const running = attended(io, globals, { ...options, ...served }, own, { heard })
      exit(await running.finally(() => traffic.abort()))
    })
}
