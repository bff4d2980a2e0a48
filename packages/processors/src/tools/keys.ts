// What is committed of one key of a processor, for tools.
import type { CallOptions, Client } from '@actorlog/client'
import { bytesOf } from '@actorlog/io-node/byte-strings'
import { checkInteger, invalid } from '@actorlog/runtime/actors'
import { partitionsOf } from '@actorlog/stateful-engine/cluster'
import {
  type PartitionRead,
  PROGRESS,
  readChangelog,
  readPartitions,
  readProgress,
} from '@actorlog/stateful-engine/engine'
import type { Stored } from '@actorlog/stateful-engine/program'
import { decodeValue, deserializeValue, storedShape } from '@actorlog/stateful-engine/state'
import type { TimerDescription } from '@actorlog/stateful-engine/tools'
import { withinLimits } from '@actorlog/stateful-engine/tools'
import { keyLabel, labelOfHex } from '../records/key-labels.ts'
import { FAILING, OWN, parseSlot, TIMERS } from '../records/windows.ts'
import { decodeFailingStep } from '../store/failing-steps.ts'
import type { StoredTimers } from '../store/key-timers.ts'
import { type Progress, windowingIn } from '../time/progress.ts'
import { changelogOf } from './reading.ts'

/** What is stored of one key. */
export interface ProcessorKeyDescription {
  readonly name: string
  readonly key: string
  readonly partition: number
  /** As it was stored, so not migrated. With windows, the open ones, oldest first. Undefined if there is none. */
  readonly state: unknown
  readonly version: number | undefined
  /** The earliest first. */
  readonly timers: readonly TimerDescription[]
  /** The last error, if the key is blocked. */
  readonly blocked: string | undefined
}

type Found = Omit<ProcessorKeyDescription, 'name' | 'key'>

/**
 * Reads the whole changelog, or that `partition` of it, as only the input's producer knows where a key belongs. `key`
 * is a `keyLabel`, or else the key's bytes in hex. Undefined if nothing is stored for it.
 */
export function readProcessorKey(
  client: Client,
  name: string,
  key: string,
  options: CallOptions & { readonly partition?: number | undefined } = {},
): Promise<ProcessorKeyDescription | undefined> {
  return withinLimits(client, options, async (signal) => {
    const changelog = await changelogOf(client, name)
    const { partition: only } = options
    if (only !== undefined) checkInteger(only, 'partition', 0, changelog.partitions - 1)
    const numbers = only === undefined ? partitionsOf(changelog).map((it) => it.partition) : [only]
    const all: Found[] = []
    for (const label of new Set([key, labelOfHex(key) ?? key])) {
      const read = (each: PartitionRead) => readKey(client, changelog.name, label, each)
      for await (const found of readPartitions(numbers, signal, read)) if (found) all.push(found)
      if (all.length > 0) break
    }
    if (all.length <= 1) return all[0] && { name, key, ...all[0] }
    const partitions = all.map(({ partition }) => partition).join(', ')
    throw invalid(`The key is in the partitions ${partitions}. Name one with --partition.`)
  })
}

async function readKey(
  client: Client,
  topic: string,
  key: string,
  { partition, signal }: PartitionRead,
): Promise<Found | undefined> {
  const place = { topic, partition }
  const progress: Progress | undefined = await readProgress(client, place, signal, {
    awaitsOpen: true,
  })
  if (progress === undefined) return undefined
  const isKey = (stored: string | null): boolean =>
    keyLabel(stored, progress.keyPartitions !== undefined) === key
  const isWanted = (id: string): boolean => {
    if (id.startsWith(TIMERS)) return isKey(id === TIMERS ? null : id.slice(TIMERS.length + 1))
    if (id.startsWith(OWN)) return id.startsWith(FAILING)
    return id !== PROGRESS && isKey(parseSlot(undefined, id).key)
  }
  const own = new Map<string, Stored>()
  const each = (id: string, stored: Stored | null): void => {
    if (stored === null) own.delete(id)
    else if (!id.startsWith(FAILING) || decodeFailingStep(stored.value).key === key)
      own.set(id, stored)
  }
  await readChangelog(client, place, 0n, each, signal, isWanted)
  return own.size === 0 ? undefined : { partition, ...describe([...own], progress) }
}

function describe(
  entries: readonly [string, Stored][],
  progress: Progress,
): Omit<Found, 'partition'> {
  const windowing = windowingIn(progress)
  const slots = entries.filter(([id]) => !id.startsWith(OWN))
  const states = slots
    .map(([id, { value }]) => ({
      ...parseSlot(windowing, id).window,
      state: deserializeValue(bytesOf(value)),
    }))
    .sort((a, b) => (a.start ?? 0) - (b.start ?? 0))
  const [, timers] = entries.find(([id]) => id.startsWith(TIMERS)) ?? []
  const [, failing] = entries.find(([id]) => id.startsWith(FAILING)) ?? []
  return {
    state: windowing === undefined || states.length === 0 ? states[0]?.state : states,
    version: slots[0] && storedShape(slots[0][1].headers).version,
    timers: timers === undefined ? [] : timersIn(timers),
    blocked: failing && decodeFailingStep(failing.value).error,
  }
}

function timersIn({ value }: Stored): TimerDescription[] {
  return deserializeValue<StoredTimers>(bytesOf(value)).timers.map((timer) => ({
    ...timer,
    args: decodeValue<unknown[]>(timer.args),
    cron: undefined,
    timeZone: undefined,
    skipMissed: false,
  }))
}
