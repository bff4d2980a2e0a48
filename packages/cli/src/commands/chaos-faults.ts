// The commands of `actorlog chaos` for the catalogue of faults: `faults`, `inject`, `list`, and the short forms.

import { setTimeout } from 'node:timers/promises'
import { paramsText } from '@actorlog/console/faults'
import type { FaultInfo, FaultLimits, FaultSpec } from '@actorlog/fault-injector'
import {
  clockFaults,
  type DiskFaults,
  diskFaults,
  type LinkFaults,
  linkFaults,
  respondFault,
} from '@actorlog/fault-injector'
import { jsonLine, printable, shellExport } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { askRoute } from '../control/control-client.ts'
import { expectControl } from '../control/find-control.ts'
import { command, globalsOf, milliseconds, repeated, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { onSameCluster } from '../output/suggestion.ts'
import { table } from '../output/table.ts'
import { brokerId, bytesPerSecond, linkEnds, paramsOf, shareOf, targetOf } from './chaos-words.ts'

type Options = Readonly<Record<string, unknown>>

/** What `chaos random` draws from: faults that lose nothing which was acknowledged with acks=all. */
const RANDOM_KINDS = ['kill', 'stop', 'pause', 'partition', 'delay', 'disconnect', 'lost-answer']

const asSpec = (spec: FaultSpec): FaultSpec => spec

/** All of them. */
export function faultCommands(io: Io): Command[] {
  return [
    ...linkCommands(io),
    injecting(io, 'disk', "break a broker's disk", diskSpec)
      .argument('<broker>')
      .argument('<how>', 'slow, full, fsync-fail or tear')
      .argument('[duration]', 'for slow: the longest time of a write; default 100ms'),
    injecting(io, 'clock', "set a broker's wall clock ahead or back", ([broker, by = '']) => {
      const ms = milliseconds(by.replace(/^[+-]/, ''), 'the skew') ?? 0
      return clockFaults(brokerId(broker), asSpec).skew(by.startsWith('-') ? -ms : ms)
    })
      // Otherwise -5s would be taken for an option.
      .allowUnknownOption()
      .argument('<broker>')
      .argument('<by>', '+5s, -1h'),
    injecting(io, 'respond', 'answer requests with an error', ([api = '', error = ''], options) =>
      respondFault(api, {
        error,
        topic: text(options['topic']),
        clientId: text(options['clientId']),
        broker: options['broker'] === undefined ? undefined : brokerId(text(options['broker'])),
      }),
    )
      .argument('<api>', 'Produce, Fetch, OffsetCommit, ...')
      .argument('<error>', 'NOT_LEADER_OR_FOLLOWER, ...')
      .option('--topic <name>', 'only requests that name this topic')
      .option('--client-id <id>', 'only requests with this client.id')
      .option('--broker <id>', 'only requests to this broker'),
    injectCommand(io),
    randomCommand(io),
    listCommand(io),
    kindsCommand(io),
    envCommand(io),
  ]
}

/** Injects a fault, and reports it. */
export async function inject(io: Io, spec: FaultSpec, options: Options): Promise<FaultInfo> {
  const limits: FaultLimits = {
    for: milliseconds(text(options['for']), '--for') ?? spec.for,
    times: wholeNumber(text(options['times']), '--times', { min: 1 }),
  }
  const fault = await callFaults<FaultInfo>(io, options, 'POST', '', { ...spec, ...limits })
  const { json, quiet } = globalsOf(options)
  const end =
    limits.for === undefined
      ? onSameCluster(io, `actorlog chaos heal ${fault.id}`)
      : `after ${limits.for} ms`
  const words = [fault.target, paramsText(fault.params)].filter((part) => part !== '').join(', ')
  io.stdout.write(json ? jsonLine(fault) : `${fault.id}\n`)
  if (!json && !quiet) io.stderr.write(`${printable(`${fault.kind} at ${words}; ends: ${end}`)}\n`)
  return fault
}

/** Calls a route below /v1/faults of the running cluster. */
export async function callFaults<Result>(
  io: Io,
  options: Options,
  method: string,
  below: string,
  body?: object,
): Promise<Result> {
  const globals = globalsOf(options)
  const request = { method, path: `/v1/faults${below}`, ...(body && { body }) }
  return (await askRoute(
    await expectControl(io, globals),
    request,
    globals.timeoutMs,
    io.interrupted,
  )) as Result
}

function injecting(
  io: Io,
  name: string,
  summary: string,
  specOf: (words: readonly string[], options: Options) => FaultSpec | Promise<FaultSpec>,
): Command {
  const made = withGlobals(command(name, summary, 'disrupts'), { talks: false })
    .option('--for <duration>', 'heal it after this time; default: until `chaos heal`')
    .option('--times <count>', 'stop after it has fired this often')
  return made.action(async () => {
    await inject(io, await specOf(made.args, made.opts()), made.opts())
  })
}

function linkCommands(io: Io): Command[] {
  const of = (
    name: string,
    summary: string,
    amount: string,
    specOf: (link: LinkFaults<FaultSpec>, amount: string, options: Options) => FaultSpec,
  ): Command =>
    injecting(io, name, summary, (words, options) => {
      const example = `actorlog chaos ${name} 1 clients ${amount}`
      const [a, b] = linkEnds(words.slice(0, -1), example, brokerId)
      return specOf(linkFaults(a, b, asSpec), words.at(-1) ?? '', options)
    })
      .usage(`A B ${amount} [options]`)
      .argument('<words...>', 'the ends A and B, each a broker id or `clients`, and the amount')
  return [
    of('delay', 'delay a link', '50ms', (link, amount, options) =>
      link.delay(milliseconds(amount, 'the delay') ?? 0, {
        jitter: milliseconds(text(options['jitter']), '--jitter'),
      }),
    ).option('--jitter <duration>', 'up to this much more, at random'),
    of('drop', 'lose a share of what a link carries', '10%', (link, it) => link.drop(shareOf(it))),
    of('throttle', 'limit the bandwidth of a link', '1mb/s', (link, it) =>
      link.throttle(bytesPerSecond(it)),
    ),
    of('duplicate', 'deliver a share of requests twice', '10%', (link, it) =>
      link.duplicate(shareOf(it)),
    ),
    of('corrupt', 'flip bits on a link of clients', '10%', (link, it) => link.corrupt(shareOf(it))),
  ]
}

function diskSpec([broker, how, duration]: readonly string[]): FaultSpec {
  const disk: DiskFaults<FaultSpec> = diskFaults(brokerId(broker), asSpec)
  if (how === 'slow') return disk.slow(milliseconds(duration, 'the duration'))
  if (duration !== undefined)
    throw usageError('only slow takes a duration; use --for to end a fault')
  if (how === 'full') return disk.full()
  if (how === 'fsync-fail') return disk.failFsync()
  if (how === 'tear') return disk.tear()
  throw usageError(
    `a disk can be slow, full, fsync-fail or tear, not '${how}'`,
    'actorlog chaos disk 2 full',
  )
}

function injectCommand(io: Io): Command {
  return injecting(
    io,
    'inject',
    'inject any fault of `chaos faults`',
    async ([kind = '', target], options) => {
      const aims = (await import('@actorlog/chaos/faults')).faultKind(kind)?.aims
      const params = paramsOf(options['param'] as readonly string[])
      return { kind, target: targetOf(aims, target, options), params, seed: text(options['seed']) }
    },
  )
    .argument('<kind>')
    .argument('[target]', "2, 'leader of orders-0', controller; 1:2, 1:clients; Produce; or JSON")
    .option('-p, --param <name=value>', 'a parameter (repeatable); others are random', repeated, [])
    .option('--topic <name>', 'only the requests or files of this topic')
    .option('--client-id <id>', 'only requests with this client.id')
    .option('--broker <id>', 'only requests to this broker')
    .option('--seed <seed>', 'makes random targets and parameters repeatable')
}

function randomCommand(io: Io): Command {
  const made = command('random', 'inject one random fault after another, until Ctrl-C', 'disrupts')
  return withGlobals(made, { talks: false, isEndless: true })
    .option('--every <duration>', 'the time between two faults; each lasts half of it', '5s')
    .option('--for <duration>', 'same as --timeout')
    .option('--seed <seed>', 'makes the faults repeatable')
    .action(async ({ for: total, timeout, ...options }: Options) => {
      const everyMs = Math.max(1, milliseconds(text(options['every']), '--every') ?? 0)
      const endsAt =
        performance.now() +
        (milliseconds(text(total ?? timeout), '--for') ?? Number.POSITIVE_INFINITY)
      const { RandomKey } = await import('@actorlog/runtime')
      const random = RandomKey.ofSeed(text(options['seed']) ?? Date.now()).stream()
      while (performance.now() < endsAt && !io.interrupted.aborted) {
        const kind = RANDOM_KINDS[random.below(RANDOM_KINDS.length)] ?? 'kill'
        const leftMs = () => Math.max(1, Math.ceil(endsAt - performance.now()))
        const lastsMs = Math.min(everyMs / 2, leftMs())
        await inject(io, { kind, seed: random.below(2 ** 31), for: lastsMs }, options)
        // Ctrl-C ends the loop, and the last fault ends by itself.
        const pauseMs = Math.min(everyMs, leftMs())
        await setTimeout(pauseMs, undefined, { signal: io.interrupted }).catch(() => {})
      }
    })
}

function listCommand(io: Io): Command {
  const made = command('list', 'show the active faults, and how often each has fired')
  return withGlobals(made, { talks: false }).action(async (options: Options) => {
    const { faults } = await callFaults<{ faults: FaultInfo[] }>(io, options, 'GET', '')
    const rows = faults.map((it) => [it.id, it.target, it.fired, paramsText(it.params)])
    const { json, quiet } = globalsOf(options)
    if (json) io.stdout.write(jsonLine(faults))
    else if (rows.length > 0) io.stdout.write(table(['ID', 'TARGET', 'FIRED', 'PARAMETERS'], rows))
    else if (!quiet) io.stderr.write('no fault is active\n')
  })
}

function kindsCommand(io: Io): Command {
  const made = command('faults', 'list the kinds of faults, their parameters, and where they work')
  return withGlobals(made, { talks: false })
    .argument('[word]', 'only this kind or family')
    .action(async (word: string | undefined, options: Options) => {
      const { catalogue, paramWords } = await import('@actorlog/fault-injector/catalogue')
      const kinds = catalogue().filter(({ id, kind, family }) =>
        [undefined, id, kind, family].includes(word),
      )
      if (kinds.length === 0)
        throw usageError(`no kind or family of faults is called '${word}'`, 'actorlog chaos faults')
      const rows = kinds.map((it) => [
        it.kind,
        it.family,
        it.aims,
        it.worksIn.join(', '),
        paramWords(it).join(', '),
      ])
      const notes =
        kinds.length > 1
          ? []
          : kinds.flatMap(({ summary, reason }) => [
              summary,
              ...(reason ? [`not live: ${reason}`] : []),
            ])
      const listing = table(['KIND', 'FAMILY', 'TARGET', 'WORKS IN', 'PARAMETERS'], rows)
      io.stdout.write(
        globalsOf(options).json
          ? jsonLine(kinds)
          : listing + notes.map((note) => `\n${note}\n`).join(''),
      )
    })
}

function envCommand(io: Io): Command {
  const made = command('env', 'print the address and the token of the HTTP API, for a shell')
  return withGlobals(made, { talks: false }).action(async (options: Options) => {
    const globals = globalsOf(options)
    const { bootstrapServers, control } = await expectControl(io, globals)
    const env = {
      ...(bootstrapServers && { KAFKA_BROKERS: bootstrapServers }),
      ACTORLOG_URL: `http://127.0.0.1:${control.port}`,
      ACTORLOG_TOKEN: control.token,
    }
    const lines = Object.entries(env).map(([key, value]) => `${shellExport(key, value)}\n`)
    io.stdout.write(globals.json ? jsonLine(env) : lines.join(''))
  })
}

function text(value: unknown): string | undefined {
  return value === undefined ? undefined : String(value)
}
