// `actorlog doctor`: says what keeps a cluster from starting here, or clients from using it.

import { dirname } from 'node:path'
import { checkedName, dataFolder } from '@actorlog/user-io/state-folder'
import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { findRunning } from '../control/find-running.ts'
import { runningClusters } from '../control/run-file.ts'
import { checkCluster } from '../doctor/cluster-checks.ts'
import { type Finding, failed, warning } from '../doctor/finding.ts'
import {
  checkCodecs,
  checkDescriptors,
  checkDisk,
  checkNode,
  checkPorts,
  checkSendfile,
} from '../doctor/machine-checks.ts'
import { checkPrograms } from '../doctor/program-checks.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import { type Io, stylesFor } from '../io.ts'
import { onSameCluster } from '../output/suggestion.ts'
import { projectName } from '../project/project-name.ts'
import { brokersInVariables, withClient } from '../session.ts'

const USUAL_PORTS = [9092, 9093, 9094]

type Options = { readonly dir?: string; readonly port?: string }

export function doctorCommand(io: Io, exit: (code: number) => void): Command {
  return withGlobals(
    command('doctor', 'check this machine and the cluster; exit 4 if a check fails'),
  )
    .option('--dir <folder>', 'check this data folder')
    .option('-p, --port <port>', 'check that this port is free; default: 9092 to 9094')
    .action(async (options: Options) => {
      const globals = globalsOf(options)
      const port = wholeNumber(options.port, '--port', { min: 1, max: 65_535 })
      const address =
        globals.brokers ?? (globals.name === undefined ? brokersInVariables(io.env) : undefined)
      const name = globals.name ?? (address === undefined ? await projectName(io) : undefined)
      const running =
        address === undefined
          ? await findRunning(io, name)
          : (await runningClusters(io.env)).find((it) => it.bootstrapServers === address)
      const hasCluster = running !== undefined || address !== undefined
      const named = dataFolder(io.env, checkedName(name ?? 'default'))
      // The folder of that name belongs to another cluster than the one at the address.
      const folder =
        options.dir ?? running?.folder ?? (address === undefined ? named : dirname(named))
      const findings = [
        checkNode(),
        checkDescriptors(),
        checkCodecs(),
        ...checkDisk(folder),
        checkSendfile(folder),
      ]
      if (port !== undefined || !hasCluster)
        findings.push(await checkPorts(port === undefined ? USUAL_PORTS : [port]))
      for (const text of running?.warnings ?? [])
        findings.push(warning('settings', text, 'actorlog config get'))
      if (hasCluster) {
        const found = await withClient(io, globals, async (client, _cutoff, run) =>
          (
            await Promise.all([
              checkCluster(client.admin, run),
              checkPrograms(client, globals.timeoutMs),
            ])
          ).flat(),
        ).catch((error: unknown) => {
          if (io.interrupted.aborted) throw error
          const hint = error instanceof Error && 'hint' in error ? error.hint : undefined
          return [failed('cluster', error, typeof hint === 'string' ? hint : 'actorlog status')]
        })
        findings.push(...found)
      }
      const shown = findings.map((it) =>
        it.fix === undefined ? it : { ...it, fix: onSameCluster(io, it.fix) },
      )
      io.stdout.write(globals.json ? shown.map((it) => jsonLine(it)).join('') : text(io, shown))
      if (findings.some(({ status }) => status === 'failed')) exit(exitCodes.foundWanting)
    })
}

function text(io: Io, findings: readonly Finding[]): string {
  const styles = stylesFor(io.stdout, io.env)
  const colors = { ok: styles.green, warning: styles.yellow, failed: styles.red }
  const lines = findings.map(({ status, check, detail, fix }) => {
    const line = `${colors[status](status.padEnd(8))} ${check.padEnd(12)} ${printable(detail)}\n`
    return fix === undefined
      ? line
      : `${line}${' '.repeat(22)}${styles.dim('try:')} ${printable(fix)}\n`
  })
  return lines.join('')
}
