// The processors of a generated chain, as a user would write them.
import { codec, type Topic, topic } from '@actorlog/client'
import {
  type ProcessorContext,
  type ProcessorDefinition,
  processor,
} from '@actorlog/stateful-system'
import { type Chain, isIn, type Stage, type Value, writersOf } from './chain.ts'
import { entitiesOf, type RelayEntity } from './entities.ts'
import { LAST, StageFunctions } from './stage-functions.ts'

/** Longer than the input of any chain. */
const HISTORY = '30d'

/**
 * Which writers the inputs and tables wait for: `all`, `none`, or `forward`. That has `noWaitFor` for the writer that
 * closes a circle, where it comes back to a stage that only drops its records.
 */
export type Declared = 'all' | 'forward' | 'none'

/** What the functions of the processors tell their run. */
export interface StageEvents {
  called(): void
  late(stage: Stage, record: Received): void
}

/** A record as a processor's function gets it. */
export interface Received {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint | number
  readonly key: string
  readonly value: Value
}

interface Members {
  members: Value[]
}

type Context = ProcessorContext & {
  readonly tables: { readonly table?: { get(key: string): Value | undefined } }
}

/** The options are put together at run time, so the compiler cannot infer their types. */
const define = processor as (name: string, options: object) => ProcessorDefinition

export function topicOf(name: string): Topic<string, Value> {
  return topic(name, { key: codec.string, value: codec.json<Value>() })
}

/** In the order of the stages. */
export function definitionsOf(
  chain: Chain,
  declared: Declared,
  events: StageEvents,
): { processors: ProcessorDefinition[]; entities: (readonly RelayEntity[])[] } {
  const { stages, input } = chain
  const definitions: ProcessorDefinition[] = []
  const entities = stages.map((it) => entitiesOf(it, topicOf(it.output), events.called))
  const filledBy = (name: string, writersAs: Chain['writersAs']): object | undefined => {
    const writers = writersOf(stages, name).flatMap<ProcessorDefinition | RelayEntity | string>(
      (writer) => {
        const earlier = definitions[stages.indexOf(writer)]
        if (earlier === undefined) return declared === 'all' ? writer.name : []
        return [
          writersAs === 'names' ? writer.name : earlier,
          ...(entities[stages.indexOf(writer)] ?? []),
        ]
      },
    )
    const later = writersOf(stages, name).filter((it) => stages.indexOf(it) >= definitions.length)
    const noWaitFor = declared === 'forward' ? later.map((it) => it.name) : []
    if (declared === 'none' || writers.length + noWaitFor.length === 0) return undefined
    return {
      topic: topicOf(name),
      filledBy: writers.length === 1 ? writers[0] : writers,
      noWaitFor,
    }
  }
  for (const [index, stage] of stages.entries()) {
    const { name, table, keyBy, idleTimeoutMs } = stage
    const functions = new StageFunctions(chain, index)
    const inputs = stage.inputs.map((it) => filledBy(it, chain.writersAs) ?? topicOf(it))
    const isFirst = stage.inputs.every((it) => writersOf(stages, it).length === 0)
    const options = {
      input: inputs.length === 1 ? inputs[0] : inputs,
      ...(table && {
        tables: {
          table: {
            topic: topicOf(table.topic),
            ...filledBy(table.topic, 'definitions'),
            ...(table.hasHistory && { history: HISTORY }),
          },
        },
      }),
      ...(keyBy && {
        keyBy: ({ key, value }: Received) => (keyBy === 'new' ? functions.newKey(key, value) : key),
      }),
      ...(isFirst && input.timeIn === 'payload' && { timestamp: (it: Received) => it.value.time }),
      ...(idleTimeoutMs !== undefined && { idleTimeout: idleTimeoutMs }),
      ...workOf(stage, functions, events, entities[index]?.[0]),
    }
    definitions.push(define(name, options))
  }
  return { processors: definitions, entities }
}

function workOf(
  stage: Stage,
  functions: StageFunctions,
  events: StageEvents,
  told: RelayEntity | undefined,
): object {
  const { work, slow, graceMs: grace } = stage
  const Output = topicOf(stage.output)
  const send = (context: Context, key: string, how: string, from: readonly Value[]): void => {
    const value = functions.result(how, from)
    if (told === undefined) context.send(Output, { key, value })
    else void context.entity(told, key).tell.pass(value, 0)
  }
  const seen = ({ tables }: Context, { key, value }: Received): Value =>
    tables.table === undefined || value.id === LAST
      ? value
      : functions.enriched(value, tables.table.get(key))
  const takeTime = async ({ ordinal }: Value): Promise<void> => {
    events.called()
    if (isIn(slow, ordinal)) await new Promise((resolve) => setTimeout(resolve, slow?.ms))
  }
  const late = (record: Received): void => events.late(stage, record)
  if (work.kind === 'map')
    return {
      async process(this: Context, _: unknown, record: Received) {
        const { key, value } = record
        await takeTime(value)
        if (!functions.keeps(value)) return
        const sentKey = stage.sendsNewKeys ? functions.newKey(key, value) : key
        send(this, sentKey, 'map', [seen(this, record)])
      },
    }
  if (work.kind === 'join')
    return {
      window: { within: work.within, grace },
      late,
      async join(this: Context, left: Received, right: Received) {
        await takeTime(left.value)
        send(this, left.key, `pair ${left.value.id}`, [left.value, right.value])
      },
      ...(work.keeps !== 'inner' && {
        unmatched(this: Context, { topic, key, value }: Received) {
          if (work.keeps === 'outer' || topic === stage.inputs[0])
            send(this, key, 'unmatched', [value])
        },
      }),
    }
  const isFixed = work.kind === 'fixed'
  return {
    window: isFixed
      ? { size: work.size, grace, ...(work.advance < work.size && { advance: work.advance }) }
      : { gap: work.gap, grace },
    late,
    state: (): Members => ({ members: [] }),
    ...(!isFixed && {
      merge: (earlier: Members, later: Members) => earlier.members.push(...later.members),
    }),
    async process(this: Context, { members }: Members, record: Received) {
      await takeTime(record.value)
      const value = seen(this, record)
      members.push({ ...value, what: '' })
      if (value.id === LAST ? members.length === 1 : work.sends === 'process')
        send(this, record.key, isFixed ? `in ${this.window?.start}` : 'in a session', [value])
    },
    closed(
      this: Context,
      { members }: Members,
      window: { key: string; start: number; end: number },
    ) {
      // No record is later than the last ones, so a result for their window is one too many.
      if (work.sends === 'closed' || members[0]?.id === LAST)
        send(this, window.key, `window ${window.start}..${window.end}`, members)
    },
  }
}
