// `actorlog exec`: a cluster that lives exactly as long as one command.

import type { Command } from 'commander'
import { ProcessGroup } from '../chaos-run/process-group.ts'
import { usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, repeated } from '../globals.ts'
import { type Io, stylesFor } from '../io.ts'
import { plural } from '../output/plural.ts'
import { warner } from '../output/warning.ts'

/** For a command that was asked to stop. */
const STOP_GRACE_MS = 10_000

export function execCommand(io: Io, exit: (code: number) => void): Command {
  return command('exec', 'run a command with a cluster in memory, and pass on its exit code')
    .usage('[options] -- command...')
    .argument('[command...]', 'it gets KAFKA_BROKERS and KAFKA_BOOTSTRAP_SERVERS')
    .passThroughOptions()
    .option('--brokers <count>', 'the number of brokers; default: as for start')
    .option('--topic <name:partitions:replicas>', 'create a topic first (repeatable)', repeated, [])
    .option('--set <key=value>', 'a broker setting (repeatable)', repeated, [])
    .option('--no-color', 'disable colors')
    .option('-q, --quiet', 'print nothing but the output of the command')
    .action(async (words: string[], flags: Record<string, unknown>) => {
      if (words.length === 0)
        throw usageError('exec needs a command', 'actorlog exec --brokers 3 -- npm test')
      exit(await execute(io, words, flags))
    })
}

async function execute(
  io: Io,
  words: readonly string[],
  flags: Readonly<Record<string, unknown>>,
): Promise<number> {
  const quiet = flags['quiet'] === true
  const { dim } = stylesFor(io.stderr, io.env)
  const say = (text: string): void =>
    void (quiet || io.stderr.write(`${dim('actorlog')}  ${text}\n`))
  const [{ startOptions }, { Cluster }] = await Promise.all([
    import('../start/start-flags.ts'),
    import('../cluster/cluster.ts'),
  ])
  // `Cluster.start` sets up the listeners, so their settings must reach it.
  const given = { ...flags, config: false, listeners: false, memory: true, port: 'auto' }
  const { brokers, properties, topics } = await startOptions(
    io,
    given,
    warner(io, { json: false, quiet }),
  )
  await using cluster = await Cluster.start({
    brokers,
    port: 'auto',
    http: true,
    config: properties,
  })
  if (topics.length > 0) await cluster.admin.createTopics([...topics])
  if (io.interrupted.aborted) return exitCodes.interrupted
  say(`${plural(brokers, 'broker')} in memory, KAFKA_BROKERS=${cluster.bootstrapServers}`)
  const isForeground = io.stdin.isTTY === true
  const env = { ...io.env, ...cluster.env }
  const running = await ProcessGroup.start(words, { env, stdio: 'inherit', isForeground })
  // A terminal sends Ctrl-C to the command too, which may use it for something else than ending.
  const stop = (): void => void running.stop(STOP_GRACE_MS)
  if (isForeground) process.once('SIGTERM', stop)
  else if (io.interrupted.aborted) stop()
  else io.interrupted.addEventListener('abort', stop)
  const { code } = await running.exited
  process.off('SIGTERM', stop)
  say(`stopped, exit ${code}`)
  return code
}
