// C86 and C95 for a windowed processor behind another one: its outputs are those of one processor with `keyBy`, so a
// record is late only if it was late in the partition that the first one read it from.
import { partitionOfKey } from '@actorlog/bytes'
import type { Violation } from '../library-workload.ts'
import { type CommittedLog, isVisible } from '../logs/committed-log.ts'
import { checkJob, type JobEvidence, type JobOutput, unprocessed } from './c86-job-output.ts'
import { eventTimeOf, processorOutput } from './c86-processor-output.ts'
import { downtime } from './c95-downtime.ts'

/** Of the topic between the two processors. */
export const MIDDLE_PARTITIONS = 2

/** The good records of the first processor's input, and the committed outputs of the second. */
export interface ChainEvidence {
  readonly inputs: readonly CommittedLog[]
  /** Its other records. Another producer writes them, so they may overtake good ones. */
  readonly failing?: readonly CommittedLog[]
  /** `input.count` is the first processor's count of the record's key. */
  readonly outputs: readonly (JobOutput & {
    readonly atUs: number
    readonly input?: { readonly count: number }
  })[]
  /** A key waits for ever, and its records may keep windows open. */
  readonly holdsTime: boolean
}

export function checkChain(evidence: ChainEvidence): readonly Violation[] {
  return [...checkJob(jobOf(evidence), downtime), ...wrongCount(evidence)]
}

/** The records without an output, and the windows that every partition has passed and that are open; in words. */
export function unfinished(evidence: ChainEvidence): string[] {
  const { inputs, outputs, holdsTime } = evidence
  const lacks = unprocessed(jobOf(evidence), inputs[0]?.topic ?? '')
  if (lacks.length > 0 || holdsTime)
    return lacks.map((place) => `${place} has not passed the chain`)
  const latest = (values: readonly string[]): number => Math.max(0, ...values.map(eventTimeOf))
  const reached = Math.min(
    ...inputs.map(({ records }) => latest(records.filter(isVisible).map(({ value }) => value))),
  )
  // The first processor only holds time back: a window closes by a later record of its own partition.
  const partitionOf = (key: string): number => partitionOfKey(Buffer.from(key), MIDDLE_PARTITIONS)
  const reachedBy = Array.from({ length: MIDDLE_PARTITIONS }, (_, partition) => {
    const own = outputs.filter(({ key }) => partitionOf(key) === partition)
    return Math.min(reached, latest(own.flatMap(({ input }) => input?.value ?? [])))
  })
  const lastByWindow = new Map(
    outputs
      .filter(({ count }) => count !== 'late')
      .map((each) => [`${each.key} ${each.span}`, each]),
  )
  return [...lastByWindow].flatMap(([name, { key, input, span }]) => {
    const time = reachedBy[partitionOf(key)] ?? 0
    if (input === undefined || span[1] > time) return []
    return `the window ${name} of the chain stays open, though its input is at ${time}`
  })
}

function jobOf({ inputs, failing = [], outputs }: ChainEvidence): JobEvidence {
  const shape = { state: 'windows', keyBy: 'patient', table: false }
  const usual = { table: [], notices: [], addsPartitions: false, usesStoredTimes: true }
  return { shape, inputs, failing, outputs, ...usual }
}

/** The first processor's state has come through every migration. */
function wrongCount({ inputs, outputs }: ChainEvidence): Violation[] {
  for (const { input, atUs } of outputs) {
    if (input === undefined) continue
    const records = inputs.find(({ partition }) => partition === input.partition)?.records ?? []
    const { key } = records.find(({ offset }) => offset === input.offset) ?? {}
    const count = records.filter((each) => each.key === key && each.offset <= input.offset).length
    if (count === input.count) continue
    const sentence = `${input.value} is record ${count} of ${key}, and was counted as ${input.count}`
    return [{ checker: processorOutput, sentence, atUs }]
  }
  return []
}
