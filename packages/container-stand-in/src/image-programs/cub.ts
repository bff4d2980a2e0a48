// Confluent's `cub kafka-ready`, with which health checks and set-up containers wait for brokers.
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { globalsOf, usageError, withClient } from '@actorlog/cli/command-parts'
import type { Io } from '@actorlog/cli/io'
import { messageOf } from '../kafka-scripts/script.ts'

const LOOK_MS = 200

export async function runCub([action, ...args]: readonly string[], io: Io): Promise<number> {
  const { values, positionals } = parseArgs({
    args,
    // Any other flag gets the message below.
    strict: false,
    options: {
      bootstrap_broker_list: { type: 'string', short: 'b' },
      config: { type: 'string', short: 'c' },
    },
  })
  const [wanted = 0, seconds = 0] = positionals.map(Number)
  const { bootstrap_broker_list: list, config, ...others } = values
  const isKnown = action === 'kafka-ready' && Object.keys(others).length === 0
  if (!isKnown || typeof list !== 'string' || config === true || !(wanted > 0 && seconds > 0))
    throw usageError("of cub, actorlog's image has only kafka-ready -b ADDRESS BROKERS SECONDS")
  const globals = globalsOf({
    brokers: list.replace(/[\w.-]+:\/\//g, ''),
    commandConfig: config,
    allowsUnknown: true,
  })
  const endMs = Date.now() + seconds * 1000
  let seen: number | string = 0
  while (Date.now() < endMs && !io.interrupted.aborted) {
    const timeoutMs = Math.max(LOOK_MS, endMs - Date.now())
    seen = await withClient(
      io,
      { ...globals, timeoutMs },
      async ({ admin }) => (await admin.describeCluster()).brokers.length,
    ).catch(messageOf)
    if (typeof seen === 'number' && seen >= wanted) return 0
    await setTimeout(LOOK_MS)
  }
  const found = typeof seen === 'number' ? `found ${seen}` : seen
  io.stderr.write(`expected ${wanted} brokers within ${seconds} s: ${found}\n`)
  return 1
}
