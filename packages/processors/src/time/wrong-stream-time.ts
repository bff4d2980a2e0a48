// Takes back a stream time that releases up to 0.9.0 have stored far ahead of the clock. Their tumbling windows had no
// guard, so one wrong timestamp made every later record late.
//
// The progress does not tell which windows had closed before that, and none may close twice. So the processed records
// are read once more, for their times alone.
import { batchesUpTo, FetchedRecord } from '@actorlog/client'
import { warn } from '@actorlog/stateful-engine/cluster'
import type { Task } from '@actorlog/stateful-engine/program'
import { prepareDecode } from '../records/decoding.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { EventTimes } from './event-times.ts'
import type { Progress, Span } from './progress.ts'
import { JUMP_MS } from './stream-time.ts'

/** A processed record. Without a valid time, it comes before all times. */
interface Processed {
  readonly raw: FetchedRecord
  readonly time: number
}

const NEVER = Number.NEGATIVE_INFINITY
/** They are stored with each commit. The last takes all further windows. */
const SPANS_MAX = 100

/** The progress itself, unless it has such a stream time. */
export async function withSoundTime(
  settings: ProcessorSettings,
  task: Task,
  eventTimes: EventTimes,
  stored: Progress,
): Promise<Progress> {
  const { windowing, repartition, inputs, clockSkewMs } = settings
  const now = task.client.doors.clock.timestamp()
  const latest = now + clockSkewMs
  const watermark = stored.streamTime ?? NEVER
  const wrong = Math.max(watermark, ...(stored.times ?? []).map(([, time]) => time ?? NEVER))
  if (wrong <= latest || stored.closedAhead !== undefined || repartition !== undefined)
    return stored
  if (!windowing || 'gapMs' in windowing || windowing.advanceMs < windowing.sizeMs) return stored
  // The wrong time has closed nothing yet, so the sources begin at the watermark.
  if (watermark <= latest) return { ...stored, times: [] }

  const { sizeMs, graceMs } = windowing
  const endOf = (time: number): number => (Math.floor(time / sizeMs) + 1) * sizeMs
  const closed = stored.closedUpTo ?? watermark - graceMs
  const endsAhead = new Set<number>()
  const highest = { sound: NEVER, beforeWrong: NEVER, wrong: NEVER }
  // With the whole log of one plain input, it is certain that the records after the wrong one have opened no window.
  let isCertain = inputs.length === 1
  let count = 0
  for await (const { raw, time } of processedRecords(settings, task, eventTimes)) {
    if (highest.wrong === NEVER) isCertain &&= raw.offsetNumber === count++
    isCertain &&= eventTimes.originOf(raw) === undefined
    if (time > latest) {
      highest.wrong = Math.max(highest.wrong, time)
      if (endOf(time) <= closed) endsAhead.add(endOf(time))
    } else highest.sound = Math.max(highest.sound, time)
    if (highest.wrong === NEVER) highest.beforeWrong = highest.sound
  }
  const otherwise = highest.sound === NEVER ? now : highest.sound
  const streamTime = isCertain && highest.wrong === watermark ? highest.beforeWrong : otherwise
  const closedUpTo = Math.min(closed, endOf(streamTime))
  const from = streamTime === NEVER ? '' : ` from ${new Date(closedUpTo).toISOString()} on`
  warn(
    `Partition ${task.partition} of ${settings.owner} had stored the event time ${new Date(watermark).toISOString()}, which is more than 'maxClockSkew' ahead of the clock. Its windows${from} take records again. To count the records that were dropped, give the processor a new name.`,
  )
  const closedAhead = spansOf(endsAhead, sizeMs)
  return { ...stored, streamTime, closedUpTo, closedAhead, times: [] }
}

async function* processedRecords(
  { inputs }: ProcessorSettings,
  { client, partition, signal, inputs: read }: Task,
  eventTimes: EventTimes,
): AsyncGenerator<Processed> {
  for (const [index, topic] of inputs.entries()) {
    const end = read[index]?.position ?? 0n
    if (end === 0n) continue
    const place = { topics: topic.name, partitions: [partition] }
    const options = { from: 'earliest', isolation: 'read_committed', signal } as const
    const range = { topic: topic.name, partition, from: 0n, end }
    const consumer = client.consumer({ ...place, ...options })
    for await (const { records } of batchesUpTo(consumer, [range], signal))
      for (const record of records) {
        const raw = FetchedRecord.of(record, record.headers)
        await prepareDecode(topic, raw, signal)
        yield { raw, time: eventTimes.anew(topic, raw) }
      }
  }
}

/** Windows that are close together share a span. */
function spansOf(ends: ReadonlySet<number>, sizeMs: number): Span[] {
  const spans: [from: number, to: number][] = []
  for (const end of [...ends].sort((a, b) => a - b)) {
    const last = spans.at(-1)
    if (last && (end - sizeMs - last[1] < JUMP_MS || spans.length === SPANS_MAX)) last[1] = end
    else spans.push([end - sizeMs, end])
  }
  return spans
}
