// `actorlog chaos`: injects faults into the running cluster, and heals them.

import type { FaultInfo } from '@actorlog/fault-injector'
import { brokersOf, type ChaosVerb, chaosVerbs } from '@actorlog/http-api/verbs'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { askChaos } from '../control/control-client.ts'
import { expectControl } from '../control/find-control.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { callFaults, faultCommands, inject } from './chaos-faults.ts'
import { chaosRunCommand } from './chaos-run.ts'
import { brokerId, linkEnds } from './chaos-words.ts'

/** The kinds of the catalogue that verbs stand for when they have `--for`. */
const timedKinds: Readonly<Partial<Record<ChaosVerb, string>>> = {
  kill: 'kill',
  pause: 'pause',
  cut: 'partition',
}

const summaries: Readonly<Record<ChaosVerb, string>> = {
  kill: 'crash a broker, as kill -9 would',
  pause: 'freeze a broker; its connections stay open but silent',
  resume: 'resume a paused broker',
  restart: 'restart a broker, killed or running',
  cut: 'drop all messages between two brokers, or a broker and `clients`',
  heal: 'end one fault, or all of them; killed brokers start again',
}

export function chaosCommand(io: Io, exit: (code: number) => void): Command {
  const chaos = command('chaos', 'inject faults into the running cluster, and heal them')
  for (const verb of chaosVerbs) chaos.addCommand(verbCommand(io, verb))
  for (const each of faultCommands(io)) chaos.addCommand(each)
  chaos.addCommand(chaosRunCommand(io, exit))
  chaos.action(() => {
    throw usageError(
      `chaos needs a command: ${chaos.commands.map((each) => each.name()).join(', ')}`,
      'actorlog chaos kill 2',
      'actorlog chaos faults',
    )
  })
  return chaos
}

function verbCommand(io: Io, verb: ChaosVerb): Command {
  const harm = verb === 'resume' || verb === 'heal' ? undefined : 'disrupts'
  const made = withGlobals(command(verb, summaries[verb], harm), { talks: false })
  const count = brokersOf[verb]
  if (count >= 1)
    made.argument(
      '<broker>',
      verb in timedKinds ? 'its id, or `controller` for the active one' : undefined,
    )
  if (count >= 2) made.argument('[other]', 'another broker, or `clients`; also written 1:clients')
  if (verb === 'heal')
    made
      .argument('[id]', 'as `chaos list` shows it')
      .option('--all', 'end all faults, as without an id, and list them')
  if (verb in timedKinds) made.option('--for <duration>', 'heal it after this time')
  return made.action(async () => {
    const options: Record<string, unknown> = made.opts()
    const globals = globalsOf(options)
    if (verb === 'heal' && (made.args.length > 0 || options['all'] === true))
      return await heal(io, made.args[0], options)
    const kind = timedKinds[verb]
    const endOf = (word: string) =>
      kind !== undefined && word === 'controller' ? word : brokerId(word)
    const ends: readonly (number | string)[] =
      verb === 'cut' ? linkEnds(made.args, 'actorlog chaos cut 1 3', endOf) : made.args.map(endOf)
    const brokers = ends.filter((end) => typeof end === 'number')
    if (kind !== undefined && (options['for'] !== undefined || brokers.length < ends.length)) {
      const [from, to] = ends.map((end) => (typeof end === 'number' ? `broker-${end}` : end))
      await inject(io, { kind, target: to === undefined ? from : { links: { from, to } } }, options)
      return
    }
    const file = await expectControl(io, globals)
    const id = await askChaos(file, verb, brokers, globals.timeoutMs, io.interrupted)
    if (globals.json) io.stdout.write(jsonLine({ verb, brokers, done: true, id }))
    else if (id !== undefined) io.stdout.write(`${id}\n`)
    if (!globals.json && !globals.quiet) io.stderr.write(`${[verb, ...brokers].join(' ')}: done\n`)
  })
}

async function heal(
  io: Io,
  id: string | undefined,
  options: Record<string, unknown>,
): Promise<void> {
  if (id !== undefined && options['all'] === true)
    throw usageError('heal takes an id or --all, not both')
  const faults =
    id === undefined
      ? (await callFaults<{ faults: FaultInfo[] }>(io, options, 'DELETE', '')).faults
      : [await callFaults<FaultInfo>(io, options, 'DELETE', `/${encodeURIComponent(id)}`)]
  const { json, quiet } = globalsOf(options)
  if (json) io.stdout.write(jsonLine({ verb: 'heal', brokers: [], done: true, faults }))
  else if (!quiet) for (const it of faults) io.stderr.write(`${it.id} healed; fired: ${it.fired}\n`)
}
