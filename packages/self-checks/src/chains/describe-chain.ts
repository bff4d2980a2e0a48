// A generated chain in words.
import { type Chain, OUTSIDE, type Span, type Stage, type Work } from './chain.ts'
import { featuresOf } from './draw-stages.ts'

/** Such as `map > left join; diamond`. */
export function summaryOf({ stages, input }: Chain): string {
  const outside = input.records.filter(({ value }) => value.by === OUTSIDE)
  const features = featuresOf({ stages, sources: outside.map(({ topic }) => topic) })
  return `${stages.map(({ work, relay }) => `${kindOf(work)}${relay ? ' through entities' : ''}`).join(', ')}; ${features.join(', ')}`
}

/** A line for the input, for each stage and for each host. */
export function linesOf({
  brokers,
  keys,
  partitions,
  stages,
  input,
  hosts,
  writersAs,
  lag,
}: Chain): string[] {
  const named = (topic: string): string => `${topic}[${partitions[topic]}]`
  const sources = [...new Set(input.records.map(({ topic }) => named(topic)))]
  const spanMs = (input.records.at(-1)?.time ?? 0) - (input.records[0]?.time ?? 0)
  return [
    `${brokers} brokers; writers as ${writersAs}; ${input.records.length} records with ${keys.length} keys to ${sources.join(', ')}`,
    `${input.backlog} as a backlog, then one every ${input.pauseMs} ms; ${spanMs} ms of event time in the ${input.timeIn}`,
    ...(lag ? [`the writes to [${lag.partitions}] lag by ${lag.ms} ms`] : []),
    ...stages.map(
      (it) =>
        `${it.name}: ${it.inputs.map(named).join(', ')} > ${named(it.output)}: ${optionsOf(it)}`,
    ),
    ...hosts.map(({ stages: own, runsEntities, startMs, delayMs, outages }) =>
      [
        `process of ${runsEntities ? 'the entities of ' : ''}${own.map((at) => stages[at]?.name)}: starts at ${startMs} ms, links +${delayMs} ms`,
        ...outages.map((it) => `${it.how} after ${it.afterMs} ms for ${it.downMs} ms`),
      ].join('; '),
    ),
  ]
}

function kindOf(work: Work): string {
  if (work.kind === 'join') return `${work.keeps} join`
  if (work.kind === 'fixed') return work.advance < work.size ? 'hopping' : 'tumbling'
  return work.kind === 'map' && (work.silent || work.keepsOneIn > 1) ? 'filter' : work.kind
}

function optionsOf(stage: Stage): string {
  const { work, graceMs, keyBy, sendsNewKeys, table, slow, idleTimeoutMs } = stage
  const { kind: _, ...measures } = work
  const spanText = ({ from, to }: Span): string => `${from}..${to - 1}`
  return [
    `${kindOf(work)} ${JSON.stringify(measures)}`,
    work.kind !== 'map' && graceMs > 0 && `grace ${graceMs}`,
    keyBy && `keyBy ${keyBy}`,
    sendsNewKeys && 'sends new keys',
    table && `table ${table.topic}${table.hasHistory ? ' with history' : ''}`,
    slow && `takes ${slow.ms} ms for records ${spanText(slow)}`,
    stage.relay && `through entities ${JSON.stringify(stage.relay)}`,
    idleTimeoutMs && `idleTimeout ${idleTimeoutMs}`,
  ]
    .filter(Boolean)
    .join(', ')
}
