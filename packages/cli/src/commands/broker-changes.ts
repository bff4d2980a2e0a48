// `actorlog broker add`, `drain` and `remove`: change the brokers of a working cluster, and show how far that is.

import type { BrokerAddress } from '@actorlog/broker'
import {
  addBroker,
  type BrokerChange,
  type BrokerOwner,
  type BrokerProgress,
  movesOf,
  removeBroker,
} from '@actorlog/cluster-api/brokers'
import { jsonLine, plural } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { expectStarted } from '../control/find-control.ts'
import { operate } from '../control/operations-client.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { sameCommand } from '../output/suggestion.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { withClient } from '../session.ts'

type Options = Record<string, unknown>

const THROTTLE = ['--throttle <bytes>', 'maximum bytes per second that a broker copies'] as const
/** Moving partitions takes as long as their data needs. */
const LONG = { isEndless: true }

export function brokerChangeCommands(io: Io): Command[] {
  const adding = withGlobals(command('add', 'start one more broker in the running cluster'), LONG)
    .option('--port <port>', "a number, or auto; default: the next after the cluster's")
    .option('--rebalance', 'move its share of the existing partitions onto it')
    .option(...THROTTLE)
    .action((_own: Options, its: Command) => add(io, its.optsWithGlobals()))
  const draining = withGlobals(
    command('drain', 'move all partitions off a broker, and keep new ones away', 'disrupts'),
    LONG,
  )
    .argument('<id>')
    .option(...THROTTLE)
    .option('-d, --dry-run', 'print the moves only')
    .option('--undo', 'let the broker get new partitions again')
    .action((id: string, _own: Options, its: Command) => drain(io, idOf(id), its.optsWithGlobals()))
  const removing = withGlobals(
    command('remove', 'drain a broker, and take it out of the running cluster', 'disrupts'),
    LONG,
  )
    .argument('<id>')
    .option(...THROTTLE)
    .action((id: string, _own: Options, its: Command) =>
      remove(io, idOf(id), its.optsWithGlobals()),
    )
  return [adding, draining, removing]
}

async function add(io: Io, options: Options): Promise<void> {
  const typed = options['port'] as string | undefined
  const port = typed === 'auto' ? 0 : wholeNumber(typed, '--port', { min: 1, max: 65_535 })
  const rebalance = options['rebalance'] === true
  const { owner, globals } = await ownerOf(io, 'add', globalsOf(options))
  const added = await run(io, globals, options, 'actorlog partition reassign --wait', (change) =>
    addBroker(change, owner, { port, rebalance }),
  )
  const share = rebalance
    ? `reassigned ${plural(added.moved, 'partition')}`
    : 'it gets new partitions only'
  report(io, globals, added, `added broker ${added.id} at ${added.host}:${added.port}; ${share}`)
}

async function drain(io: Io, id: number, options: Options): Promise<void> {
  const globals = globalsOf(options)
  const again = sameCommand(io)
  if (options['undo'] === true) {
    if (options['dryRun'] === true) throw usageError('--undo has no --dry-run')
    await run(io, globals, options, again, (change) => movesOf(change, id).undrain(id))
    return report(io, globals, { id, cordoned: false }, `broker ${id} gets new partitions again`)
  }
  if (options['dryRun'] === true) {
    const moves = await run(io, globals, options, again, (change) =>
      movesOf(change, id).planDrain(id),
    )
    const plan = moves.map(({ topic, partition, replicas: from, to }) => ({
      topic,
      partition,
      from,
      to,
    }))
    const rows = plan.map((it) => [
      it.topic,
      it.partition,
      `[${it.from.join(' ')}]`,
      `[${it.to.join(' ')}]`,
    ])
    const text = table(['TOPIC', 'PARTITION', 'FROM', 'TO'], rows, io.stdout.columns)
    return void io.stdout.write(globals.json ? plan.map((move) => jsonLine(move)).join('') : text)
  }
  const drained = await run(io, globals, options, again, (change) => movesOf(change, id).drain(id))
  if (!drained.cordoned) {
    const why = 'it is not running, or the cluster is older than Kafka 4.3'
    warner(io, globals)(`broker ${id} may still get new partitions: ${why}`)
  }
  report(io, globals, drained, `drained broker ${id}; moved ${plural(drained.moved, 'partition')}`)
}

async function remove(io: Io, id: number, options: Options): Promise<void> {
  const { owner, globals } = await ownerOf(io, 'remove', globalsOf(options))
  const removed = await run(io, globals, options, sameCommand(io), (change) =>
    removeBroker(change, owner, id),
  )
  report(io, globals, removed, `removed broker ${id}; moved ${plural(removed.moved, 'partition')}`)
}

/** The running cluster's process, and options that lead the client to that same cluster. */
async function ownerOf(
  io: Io,
  verb: string,
  globals: Globals,
): Promise<{ readonly owner: BrokerOwner; readonly globals: Globals }> {
  if (globals.brokers !== undefined) {
    const message = `broker ${verb} works on a cluster of 'actorlog start', and takes no -b`
    throw usageError(message, 'actorlog broker drain ID -b HOST:PORT')
  }
  const file = await expectStarted(io, globals, `broker ${verb}`)
  const owner: BrokerOwner = {
    addBroker: ({ port, signal }) =>
      operate<BrokerAddress>(file, { method: 'POST', path: '/v1/brokers', body: { port }, signal }),
    removeBroker: (id, { validateOnly, signal }) =>
      operate(file, {
        method: 'DELETE',
        path: `/v1/brokers/${id}`,
        query: { validateOnly },
        signal,
      }),
  }
  return { owner, globals: { ...globals, name: file.name } }
}

/** Shows the progress of a change. At Ctrl-C or --timeout the error says where it stands, and that `again` goes on. */
async function run<Result>(
  io: Io,
  globals: Globals,
  options: Options,
  again: string,
  change: (change: BrokerChange) => Promise<Result>,
): Promise<Result> {
  const throttle = wholeNumber(options['throttle'] as string | undefined, '--throttle', { min: 1 })
  const line = new ProgressLine(io.stderr)
  let last: BrokerProgress | undefined
  const show = (): void => {
    const progress = last
    if (progress !== undefined && !globals.quiet && !globals.json)
      line.show(() => progressText(progress))
  }
  const onProgress = (progress: BrokerProgress): void => {
    last = progress
    if (globals.json && !globals.quiet) io.stderr.write(jsonLine({ progress }))
    show()
  }
  // A large partition changes no number for a long time.
  const ticks = setInterval(show, 250)
  try {
    return await withClient(io, globals, ({ admin }, cutoff) =>
      change({ admin, signal: cutoff.signal, throttle, onProgress }).catch((error: unknown) => {
        if (!cutoff.isReached) throw error
        throw last?.step === 'starting'
          ? cutoff.error(standing(last), 'actorlog broker list')
          : cutoff.error(standing(last), again)
      }),
    )
  } finally {
    clearInterval(ticks)
    line.end()
  }
}

function progressText({ step, broker, moved, total }: BrokerProgress): string {
  if (step === 'moving') return `broker ${broker}: moved ${moved} of ${plural(total, 'partition')}`
  return step === 'starting' ? 'starting a broker' : `shutting down broker ${broker}`
}

function standing(progress: BrokerProgress | undefined): string {
  if (progress === undefined) return 'no partition has moved yet'
  const { step, broker } = progress
  if (step === 'moving') return `${progressText(progress)}; the cluster carries on with the others`
  if (step === 'removing') return `broker ${broker} is drained, and may still be removed`
  return broker === undefined
    ? 'the start of the broker is being undone'
    : `broker ${broker} was added`
}

function report(io: Io, globals: Globals, result: object, text: string): void {
  if (globals.json) io.stdout.write(jsonLine(result))
  else if (!globals.quiet) io.stdout.write(`${text}\n`)
}

function idOf(word: string): number {
  return wholeNumber(word, 'broker', { min: 0 }) ?? 0
}
