// `actorlog sim`: simulates thousands of clusters in virtual time, with faults; findings are shrunk and explained.

import { chosenKafkaVersion, chosenTiming } from '@actorlog/cluster-api/start'
import { shellWord } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { command, milliseconds, wholeNumber } from '../globals.ts'
import type { Io } from '../io.ts'
import { expectWritable } from '../output/report-file.ts'
import type { SimFlags } from '../sim/sim-flags.ts'

type Options = Readonly<Record<string, unknown>>

const SEEDS_MAX = 10_000_000
const WORKERS_MAX = 512

export function simCommand(io: Io, exit: (code: number) => void): Command {
  return command('sim', 'simulate clusters with faults in virtual time, and explain what breaks')
    .argument(
      '[file]',
      'scenario in YAML, JSON or JavaScript; default: an example, or random with --seeds',
    )
    .argument('[command...]', 'after --, a Node script to test: node app.mjs')
    .option('--seeds <count>', 'number of runs')
    .option('--seed <seed>', 'first seed, or `random`')
    .option('--time <duration>', 'virtual time with faults in each run: 60s, 10m')
    .option('--faults <kinds>', 'only these kinds: kill,network,disk,… or none')
    .option('--workloads <kinds>', 'without a file, only these kinds: entities,processor,queue,…')
    .option(
      '--timing <mode>',
      "fast, kafka or default; default: the scenario's, or one for each seed",
    )
    .option('--kafka-version <version>', "3.9, 4.3 or 4.4; default: the scenario's, or 4.3")
    .option('--workers <count>', 'number of parallel runs; default: one per core')
    .option('--timeout <duration>', 'stop after this much real time')
    .option('--bail', 'stop at the first failure')
    .option('--no-shrink', 'do not shrink failures')
    .option('--trace', 'print every event')
    .option('--coverage', 'list faults and code that no run reached; exit 6 if any')
    .option('--hashes', 'print a hash for each run, to compare machines')
    .option('--replay <file>', 'replay a failure')
    .option('--example', 'print an example scenario')
    .option('--folder <folder>', 'directory for reports and replay files', '.actorlog/sim')
    .option('--junit <file>', 'also write the result as JUnit XML')
    .option('--html <file>', 'also write the page of the first failure, or else of the last run')
    .option('--json', 'print one JSON value')
    .option('--no-color', 'disable colors')
    .option('-q, --quiet', 'print only failures and the summary')
    .option('-v, --verbose', 'show stack traces')
    .action(async (file: string | undefined, words: readonly string[], options: Options) => {
      const flags = flagsOf(file, words, options)
      const run = await import('../sim/sim-commands.ts')
      if (options['example'] === true) run.printExample(io)
      else if (flags.replay !== undefined) exit(await run.replay(io, flags, flags.replay))
      else exit(await run.simulate(io, flags))
    })
}

function flagsOf(file: string | undefined, words: readonly string[], options: Options): SimFlags {
  if (file === 'node' && words.length > 0)
    throw usageError('a script needs a scenario', 'actorlog sim FILE -- node app.mjs')
  const text = (name: string): string | undefined => options[name] as string | undefined
  const flags = {
    file,
    command: words,
    seed: text('seed'),
    seeds: wholeNumber(text('seeds'), '--seeds', { min: 1, max: SEEDS_MAX }),
    timeMs: milliseconds(text('time'), '--time'),
    faults: text('faults')?.split(','),
    workloads: text('workloads')?.split(','),
    timing: chosenTiming([['--timing', text('timing')]], usageError),
    kafkaVersion: chosenKafkaVersion([['--kafka-version', text('kafkaVersion')]], usageError),
    workers: wholeNumber(text('workers'), '--workers', { min: 1, max: WORKERS_MAX }),
    timeoutMs: milliseconds(text('timeout'), '--timeout'),
    bails: options['bail'] === true,
    shrinks: options['shrink'] === true,
    traces: options['trace'] === true,
    showsCoverage: options['coverage'] === true,
    showsHashes: options['hashes'] === true,
    replay: text('replay'),
    folder: text('folder') as string,
    junit: text('junit'),
    html: text('html'),
    json: options['json'] === true,
    quiet: options['quiet'] === true,
  }
  if (flags.replay !== undefined && file !== undefined)
    throw usageError(
      '--replay takes no scenario: the replay file contains it',
      `actorlog sim --replay ${shellWord(flags.replay)}`,
    )
  if (flags.replay !== undefined && (flags.timing ?? flags.kafkaVersion) !== undefined)
    throw usageError(
      `--replay takes no ${flags.timing ? '--timing' : '--kafka-version'}: the replay file contains it`,
      `actorlog sim --replay ${shellWord(flags.replay)}`,
    )
  for (const path of [flags.junit, flags.html]) if (path !== undefined) expectWritable(path)
  return flags
}
