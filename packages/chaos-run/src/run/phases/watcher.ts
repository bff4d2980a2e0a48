// Shows the judge the run while it goes on: for the run without faults, and to end the faults at the first finding.

import type { Plan } from '@actorlog/chaos/plan'
import { CHECKS, findingsOf } from '../../checks/all.ts'
import { applicationFailed } from '../../checks/application-failed.ts'
import type { ApplicationFinding } from '../../checks/finding.ts'
import { ledgerOf } from '../../checks/ledger/ledger.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { withInferredExpectations } from '../../facts/infer.ts'
import { stagesOf } from '../../facts/stages.ts'
import { endsFaults } from '../../facts/tables.ts'
import type { LogSource, RunWorld } from '../runner/application-world.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { Suspicions } from './suspicions.ts'
import { baselineState, certainFindings, isRecovering, outputOf, suspectsLoss } from './waiting.ts'

/** The most is two intervals of automatic commits. */
const BASELINE_MS = { look: 250, max: 10_000 }
/** Each look asks every leader for its offsets. */
const LOOK_MS = 1_000
/** For the feeds to learn the partitions of their topics. */
const TOPICS_MS = 30_000
/** The brokers share this thread, so judging a large run takes at most this share of it. */
const BUSY_SHARE = 0.05
/** That share yields to this gap: only a look shows that a consumer without commits has resumed, and it has 50 s. */
const GAP_MS_MAX = 15_000

/** It has logs of its own: a fault may still take back what it has read. */
export class Watcher {
  /** The verdict is `violated` already. */
  hasFinding = false
  /** For each application, the violations of the last look under faults. */
  certain: readonly (readonly ApplicationFinding[])[] = []
  /** An application of that look seems to have lost input, which only its silence can confirm. */
  suspectsLoss = false
  /** The applications at the last read of the logs. */
  last: readonly ApplicationEvidence[] = []
  readonly suspicions: Suspicions
  readonly #runner: ApplicationRunner
  readonly #closed = new AbortController()
  readonly #source: LogSource
  readonly #world: RunWorld
  readonly #shown = new Set<string>()

  constructor(world: RunWorld, runner: ApplicationRunner) {
    this.#runner = runner
    this.#world = world
    this.suspicions = new Suspicions((text) => world.noticed?.(text))
    this.#source = world.openLogs(AbortSignal.any([world.signal, this.#closed.signal]))
  }

  /** The output that each of those violations is about, if it names one. */
  get violated(): (string | undefined)[] {
    return this.certain.flat().map(outputOf)
  }

  /** Feeds the first few records; false if there are none. */
  async feedFirst(): Promise<boolean> {
    const { feeds, applications, context } = this.#runner
    const isKnown = ({ feeds }: ApplicationRunner): boolean =>
      feeds.topics.every((it) => feeds.partitionCountOf(it) > 0)
    await context.waits.until(
      () => applications.exit !== undefined || applications.runners.every(isKnown),
      TOPICS_MS,
    )
    return feeds.burst('baseline') > 0
  }

  /** Feeds a few records, and waits until the application has shown what it does with them. */
  async baseline(plan: Plan): Promise<void> {
    const { applications, context } = this.#runner
    const { waits, world } = context
    if (!(await this.feedFirst())) return
    applications.note({ type: 'baseline' })
    const endMs = world.nowMs + BASELINE_MS.max
    while (
      world.nowMs < endMs &&
      applications.exit === undefined &&
      (await waits.sleep(BASELINE_MS.look))
    ) {
      const states = (await this.#look(plan)).map(baselineState)
      this.hasFinding = states.includes('failed')
      if (this.hasFinding || (states.length > 0 && !states.includes('waiting'))) break
    }
    if (!this.hasFinding) applications.note({ type: 'faults' })
  }

  /** For each application, the plan of the whole run with its history. Rejects if the logs cannot be read. */
  async wholes(plan: Plan): Promise<readonly ApplicationEvidence[]> {
    const { applications } = this.#runner
    const logs = await this.#source.read(applications.topicsOf(plan), false)
    this.last = applications.wholesOf(plan, logs, () => this.#world.nowMs)
    return this.last
  }

  /** How many inputs have no output yet; 0 if the logs cannot be read, which the last read of the run reports. */
  async undelivered(plan: Plan): Promise<number> {
    const { stages } = stagesOf(await this.wholes(plan).catch(() => []))
    const rows = stages.flatMap((each) => ledgerOf(withInferredExpectations(each)).rows)
    return rows.filter(({ fate }) => ['pending', 'undecided', 'lost'].includes(fate)).length
  }

  /** Runs until there is a finding, or until `close`. */
  async watch(plan: Plan): Promise<void> {
    const { waits, world } = this.#runner.context
    let gapMs = LOOK_MS
    while (!this.hasFinding && (await waits.sleep(gapMs, this.#closed.signal))) {
      const stages = await this.#look(plan)
      const startMs = world.nowMs
      const wasRecovering = this.#runner.applications.runners.some((it) => it.isRecovering)
      this.certain = stages.map(certainFindings)
      this.hasFinding = endsFaults(plan, this.violated)
      this.suspectsLoss = stages.some(suspectsLoss)
      // A store may have been read just before its row came, so a suspicion is told at its second look.
      if (wasRecovering || !stages.some(isRecovering)) this.suspicions.update(stages)
      for (const [at, runner] of this.#runner.applications.runners.entries())
        runner.isRecovering =
          this.hasFinding || (stages[at] !== undefined && isRecovering(stages[at]))
      const busyMs = this.#world.judgingMs?.() ?? world.nowMs - startMs
      gapMs = Math.max(LOOK_MS, busyMs, Math.min(GAP_MS_MAX, busyMs / BUSY_SHARE))
    }
  }

  async close(): Promise<void> {
    this.#closed.abort()
    await this.#source.close?.()
  }

  /**
   * One for each application; none while a fault keeps the logs from being read. That only puts off a finding: the
   * verdict comes from another read after healing, whose failure ends the run.
   */
  async #look(plan: Plan): Promise<readonly ApplicationEvidence[]> {
    const { applications } = this.#runner
    const endMs = this.#world.nowMs
    const logs = await this.#source.read(applications.topicsOf(plan), false).catch(() => undefined)
    if (logs === undefined || this.#closed.signal.aborted) return []
    this.last = applications.wholesOf(plan, logs, () => endMs)
    const { stages } = stagesOf(this.last)
    for (const [at, runner] of applications.runners.entries())
      if (stages[at] !== undefined) this.#learn(runner, stages[at])
    return stages
  }

  /** Tells the feeds how far the output has come, and the user what the requests show. */
  #learn({ feeds, name }: ApplicationRunner, evidence: ApplicationEvidence): void {
    feeds.unsent.isOutputHidden = evidence.logs.all.some(({ problem }) => problem !== undefined)
    for (const { rows } of ledgerOf(withInferredExpectations(evidence)).records)
      for (const { inputs, outputs } of rows.map(({ input }) => input))
        for (const input of inputs.slice(0, outputs.length))
          feeds.unsent.passed(input, input.record.offset)
    const checks = CHECKS.filter((check) => check.isQuick && check !== applicationFailed)
    for (const { check, summary, remedy } of findingsOf(evidence, {}, checks)) {
      const about = name === undefined ? '' : `${name}: `
      if (!this.#shown.has(about + check))
        this.#world.noticed?.(`${about}${summary}; remedy: ${remedy}`)
      this.#shown.add(about + check)
    }
  }
}
