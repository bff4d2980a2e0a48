// The fault `duplicate-event`: each feed writes a record, and writes it again when the application has finished it.
import { DUPLICATE_EVENT } from '../../../facts/duplicate-events.ts'
import { KINDS_MAX } from '../../../facts/record-kinds.ts'
import type { MadeRecord } from '../../inputs/feeds.ts'
import { untilIdle } from '../../inputs/single-inputs.ts'
import type { ApplicationRunner } from '../../runner/runner.ts'
import type { Performer } from './performer.ts'

/** The longest is more than the usual interval of automatic commits. */
const FINISH_MS = { look: 250, quiet: 1_500, max: 10_000 }

export const duplicateEvent: Performer = {
  suits: ({ feeds }) => feeds.topics.length > 0,
  hitsAll: () => true,
  async perform(runner, fault, fired) {
    const { applications, context, faults, feeds, policy } = runner
    await faults.inTurn(async () => {
      if (!(await faults.awaitWork())) return
      const resume = applications.pauseInput()
      try {
        const originals = await feedOriginals(runner)
        const isAsked =
          !policy.hasTrials || policy.hasFileFaults || policy.onlyStep || feeds.hasDuplicates
        // The application may stay stuck at a duplicate that it does not owe, so no other input may wait behind that.
        if (!isAsked) feeds.end()
        if (!isAsked && !(await finishesInput(runner)))
          return void faults.impossible.set(
            fault,
            'the application had not finished its other input',
          )
        for (const [record, topic] of faults.closed.aborted ? [] : originals) {
          feeds.repeat(record, topic)
          const text = `${DUPLICATE_EVENT}: a finished record of ${topic} is written again`
          context.note({ type: 'fault', kind: DUPLICATE_EVENT, forMs: 0, text })
          fired(topic)
        }
        await untilIdle(runner, faults.closed)
      } finally {
        resume()
      }
    })
    return !faults.impossible.has(fault)
  },
}

/** A record of each kind, with its topic. They are new, since the duplicate of a lost record would make up for it. */
async function feedOriginals(runner: ApplicationRunner): Promise<Map<MadeRecord, string>> {
  const { faults, feeds } = runner
  const originals = new Map<MadeRecord, string>()
  const kinds = Math.min(KINDS_MAX, Math.max(1, ...feeds.kinds.map(({ length }) => length)))
  for (let kind = 0; kind < kinds && !faults.closed.aborted; kind++) {
    feeds.feedUpTo(kind)
    feeds.burst('single')
    await untilIdle(runner, faults.closed)
    for (const [record, topic] of feeds.lastRecords) originals.set(record, topic)
  }
  return originals
}

/** Waits for the last outputs. Inputs that the application filters out never get any. */
async function finishesInput({
  applications,
  context,
  faults,
}: ApplicationRunner): Promise<boolean> {
  const [{ waits, world }, { times }] = [context, applications]
  const endMs = world.nowMs + times.workMs(FINISH_MS.max)
  let left = { count: -1, atMs: 0 }
  do {
    const count = await times.undelivered()
    if (count !== left.count) left = { count, atMs: world.nowMs }
    const isSettled = count === 0 || world.nowMs - left.atMs >= times.workMs(FINISH_MS.quiet)
    if (isSettled && applications.hasFinishedInput) return true
  } while (world.nowMs < endMs && (await waits.sleep(FINISH_MS.look, faults.closed)))
  return false
}
