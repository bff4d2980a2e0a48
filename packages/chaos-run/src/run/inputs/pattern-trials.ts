// Whether each trial has met the patterns of its step, and what follows for the list of trials if it has not.

import { disturbancesOf } from '../../facts/exposure.ts'
import { PATTERNS, type Pattern, type PatternOutcome } from '../../facts/patterns.ts'
import type { TrialState } from '../../facts/trials.ts'
import { TRIES } from '../faults/aim.ts'
import type { ApplicationRunner } from '../runner/runner.ts'

/** Records which input patterns each trial of one application has met, missed or ruled out. */
export class PatternTrials {
  readonly #runner: ApplicationRunner
  /** By the time of a moment, and by the topic that its attempts were aimed at. */
  readonly #outcomes = new Map<number, Map<string | undefined, Map<Pattern, PatternOutcome>>>()

  constructor(runner: ApplicationRunner) {
    this.#runner = runner
  }

  /** Begins the n-th attempt of a moment, counted from 1. The result ends it, and says whether it must be repeated. */
  begin(
    atMs: number,
    patterns: readonly Pattern[],
    topic: string | undefined,
    tries: number,
  ): () => boolean {
    const { arranged, context } = this.#runner
    const { length: earlier } = disturbancesOf(context.history)
    arranged.want(patterns, topic)
    return () => {
      const hit = disturbancesOf(context.history)
        .slice(earlier)
        .flatMap(({ kind, event }) =>
          kind === 'exit' ? [] : ['instance' in event ? event.instance : undefined],
        )
      const kept = this.#outcomes.getOrInsert(atMs, new Map()).getOrInsert(topic, new Map())
      for (const [pattern, outcome] of arranged.end(hit, tries === TRIES))
        if (kept.get(pattern)?.state !== 'met') kept.set(pattern, outcome)
      return tries < TRIES && kept.values().some(({ state }) => state === 'missed')
    }
  }

  /** For each pattern that the trial of this moment has not met: its text, and what that means for a pass. */
  unmetAt(atMs: number): (TrialState & { readonly pattern: string })[] {
    const byTopic = this.#outcomes.get(atMs)
    const all = [...(byTopic?.values() ?? [])].flatMap((each) => [...each])
    return all.flatMap(([name, outcome]): (TrialState & { pattern: string })[] => {
      const pattern = PATTERNS[name]
      if (outcome.state === 'ruled-out') {
        // The topics have met together what one of them rules out.
        const isMetTogether = byTopic?.get(undefined)?.get(name)?.state === 'met'
        if (isMetTogether && outcome.hasOnePartition) return []
        const { reason } = outcome
        return [{ pattern, state: 'inapplicable', reason, gap: `${pattern}, since ${reason}` }]
      }
      const reason = `showed nothing: it never met ${pattern}`
      return outcome.state === 'met' ? [] : [{ pattern, state: 'open', reason }]
    })
  }
}
