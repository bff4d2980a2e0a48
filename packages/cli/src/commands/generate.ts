// `actorlog generate`: files for other programs. Those for Prometheus are JSON, which it reads as YAML.

import type { Command } from 'commander'
import { expectControl } from '../control/find-control.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { alertRules, grafanaDashboard, scrapeConfiguration } from '../monitoring-files.ts'
import { warner } from '../output/warning.ts'
import { completionCommand } from './completion.ts'

export function generateCommand(io: Io, exit: (code: number) => void): Command {
  const print = (file: object): void =>
    void io.stdout.write(`${JSON.stringify(file, undefined, 2)}\n`)
  const prometheus = withGlobals(
    command('prometheus', 'a configuration that scrapes the running cluster'),
    { talks: false },
  )
  prometheus.action(async (options: Record<string, unknown>) => {
    const { control } = await expectControl(io, globalsOf(options))
    print(scrapeConfiguration(`127.0.0.1:${control.port}`))
  })
  const generate = command(
    'generate',
    'make files: prometheus, alerts, grafana, completion, kafka-scripts, image',
  )
  return generate
    .action(() => generate.help())
    .addCommand(prometheus)
    .addCommand(command('alerts', "Prometheus' alert rules").action(() => print(alertRules())))
    .addCommand(command('grafana', 'a dashboard').action(() => print(grafanaDashboard())))
    .addCommand(completionCommand(io))
    .addCommand(
      command('kafka-scripts', "write kafka-topics.sh and Kafka's other scripts into folders")
        .argument('<folder...>')
        .action(async (folders: string[]) => {
          const warn = warner(io, { json: false, quiet: false })
          for (const folder of folders)
            await io.containerStandIn.writeScripts(io.program, folder, warn)
        }),
    )
    .addCommand(
      command('image', "build actorlog's container image with your Docker engine")
        .option('-t, --tag <name>', 'the name of the image', 'actorlog')
        .action(async ({ tag }: { tag: string }) => {
          await io.containerStandIn.generateImage(io, tag)
          if (io.interrupted.aborted) exit(exitCodes.interrupted)
        }),
    )
}
