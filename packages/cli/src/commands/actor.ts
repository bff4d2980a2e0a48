// `actorlog actor`: the actors that the running cluster is made of.

import type {
  ActorCrash,
  ActorInfo,
  ActorListing,
  ActorState,
  TracedMessage,
} from '@actorlog/broker'
import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { expectControl } from '../control/find-control.ts'
import { follow, type Operation, operate } from '../control/operations-client.ts'
import { withCutoff } from '../cutoff.ts'
import {
  command,
  type Globals,
  globalsOf,
  milliseconds,
  repeated,
  wholeNumber,
  withGlobals,
} from '../globals.ts'
import type { Io } from '../io.ts'
import { warner } from '../output/warning.ts'
import { actorTable, crashText, stateText, threadTable, traceLine } from './actor-text.ts'

type Options = Record<string, unknown>

const ONE = 'a path or the end of one, such as broker-1/partition-orders-0'
const MANY = 'a kind, or a path or the end of one; * stands for any characters'
const LOCAL = { talks: false }

export function actorCommand(io: Io): Command {
  const summary = "the running cluster's own actors: list, inspect, crash, stall, trace"
  const actor = withGlobals(command('actor', summary), LOCAL)
  actor.action((options: Options) => list(io, undefined, options))
  const listing = withGlobals(command('list', 'show the supervision tree'), LOCAL)
    .argument('[pattern]', MANY)
    .option('--broker <id>', 'only the actors of this broker')
    .option('--threads', 'show the threads instead, and how full their rings are')
    .option('-n, --limit <count>', 'show at most this many; default: 10000')
    .action((pattern: string | undefined, _own: Options, its: Command) =>
      list(io, pattern, its.optsWithGlobals()),
    )
  const inspecting = withGlobals(command('inspect', "show an actor's state"), LOCAL)
    .argument('<actor>', ONE)
    .action(async (pattern: string, _own: Options, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      const state = await ask<ActorState>(io, globals, {
        method: 'GET',
        path: '/v1/actors/inspect',
        query: { pattern },
      })
      io.stdout.write(globals.json ? jsonLine(state) : stateText(state))
    })
  const crashing = withGlobals(
    command('crash', 'fail an actor, as if it had thrown', 'disrupts'),
    LOCAL,
  )
    .argument('<actor>', ONE)
    .action(async (pattern: string, _own: Options, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      const crash = await ask<ActorCrash>(io, globals, {
        method: 'POST',
        path: '/v1/actors/crash',
        body: { pattern },
      })
      report(io, globals, crash, crashText(crash))
    })
  const stalling = withGlobals(
    command('stall', 'give an actor no messages for a while', 'disrupts'),
    LOCAL,
  )
    .argument('<actor>', ONE)
    .argument('[duration]', 'same as --for')
    .option('--for <duration>', 'how long; 0 ends a stall; default: 10s')
    .action((pattern: string, duration: string | undefined, _own: Options, its: Command) =>
      stall(io, pattern, { for: duration, ...its.optsWithGlobals() }),
    )
  const tracing = withGlobals(command('trace', 'show the messages of actors as they pass'), {
    ...LOCAL,
    isEndless: true,
  })
    .argument('<pattern>', MANY)
    .option('--type <type>', 'only messages of this type; may be repeated', repeated, [])
    .option('-n, --limit <count>', 'stop after this many messages')
    .option('--for <duration>', 'stop after this time')
    .action((pattern: string, _own: Options, its: Command) =>
      trace(io, pattern, its.optsWithGlobals()),
    )
  for (const each of [listing, inspecting, crashing, stalling, tracing]) actor.addCommand(each)
  return actor
}

async function list(io: Io, pattern: string | undefined, options: Options): Promise<void> {
  const globals = globalsOf(options)
  const showsThreads = options['threads'] === true
  const broker = wholeNumber(textOf(options['broker']), '--broker', { min: 0 })
  const limit = showsThreads ? 0 : wholeNumber(textOf(options['limit']), '--limit', { min: 1 })
  const query = { pattern, broker, limit }
  const { threads, actors, omitted } = await ask<ActorListing>(io, globals, {
    method: 'GET',
    path: '/v1/actors',
    query,
  })
  const { columns } = io.stdout
  if (globals.json)
    for (const each of showsThreads ? threads : actors) io.stdout.write(jsonLine(each))
  else io.stdout.write(showsThreads ? threadTable(threads, columns) : actorTable(actors, columns))
  if (showsThreads) return
  const warn = warner(io, globals)
  for (const { broker: id, status } of threads)
    if (status !== 'running') warn(`broker ${id} is ${status}: its actors are not listed`)
  if (omitted > 0) warn(`${omitted} more actors match: raise --limit, or give a pattern`)
}

async function stall(io: Io, pattern: string, options: Options): Promise<void> {
  const globals = globalsOf(options)
  const typed = textOf(options['for']) ?? '10s'
  const durationMs = typed === '0' ? 0 : Math.ceil(milliseconds(typed, '--for') ?? 0)
  const body = { pattern, durationMs }
  const actor = await ask<ActorInfo>(io, globals, {
    method: 'POST',
    path: '/v1/actors/stall',
    body,
  })
  const what = durationMs === 0 ? 'runs again' : `is stalled for ${typed}`
  report(io, globals, { ...actor, durationMs }, `${actor.path} ${what}`)
}

/** Ctrl-C and the end of the time are how a trace ends, so neither is an error. */
async function trace(io: Io, pattern: string, options: Options): Promise<void> {
  const globals = globalsOf(options)
  const limit = wholeNumber(textOf(options['limit']), '--limit', { min: 1 })
  const limitMs = milliseconds(textOf(options['for']), '--for') ?? globals.limitMs
  const query = { pattern, limit, types: String(options['type']) || undefined }
  const file = await expectControl(io, globals)
  await withCutoff(io, limitMs, async (cutoff) => {
    const { signal } = cutoff
    try {
      const operation = { method: 'GET', path: '/v1/actors/trace', query, signal } as const
      const messages = await follow<TracedMessage>(file, operation)
      if (!globals.quiet && !globals.json)
        io.stderr.write(`tracing ${printable(pattern)}; Ctrl-C ends it\n`)
      for await (const message of messages) {
        if (io.stdout.write(globals.json ? jsonLine(message) : traceLine(message))) continue
        await new Promise<void>((resolve) => io.stdout.once('drain', resolve))
      }
    } catch (error) {
      if (!cutoff.isReached) throw error
    }
  })
}

async function ask<Answer>(io: Io, globals: Globals, operation: Operation): Promise<Answer> {
  const file = await expectControl(io, globals)
  return await withCutoff(io, globals.timeoutMs, (cutoff) =>
    operate<Answer>(file, { ...operation, signal: cutoff.signal }).catch((error: unknown) => {
      throw cutoff.isReached ? cutoff.error(`cluster "${file.name}" has not answered`) : error
    }),
  )
}

function report(io: Io, globals: Globals, result: object, text: string): void {
  if (globals.json) io.stdout.write(jsonLine(result))
  else if (!globals.quiet) io.stdout.write(`${printable(text)}\n`)
}

function textOf(option: unknown): string | undefined {
  return typeof option === 'string' ? option : undefined
}
