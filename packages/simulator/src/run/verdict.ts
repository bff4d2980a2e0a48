// The result of a run: plain data, the same for the same plan.

import type { Plan } from '@actorlog/chaos/plan'
import type { InputStory } from '@actorlog/chaos-run'
import type { Finding } from '@actorlog/simulator-checkers/checkers'

/** How often and where one planned fault acted. */
export interface Fired {
  readonly fault: string
  readonly kind: string
  /** 0 when it never acted, which the verdict reports. */
  readonly count: number
  /** The first places and times only; `count` has no limit. */
  readonly places: readonly { readonly where: string; readonly atUs: number }[]
  readonly healedAtUs: number | undefined
}

/** Statistics of a run. */
export interface RunCounts {
  readonly events: number
  readonly virtualMs: number
  readonly operations: number
  readonly ok: number
  readonly fail: number
  readonly info: number
  /** Records acknowledged, and records read. */
  readonly acknowledged: number
  readonly read: number
  /** The number of different request shapes that clients sent. */
  readonly shapes: number
}

/** The partitions at the end of a run in which the invariants accept a loss, because faults may have forced it. */
export interface ExcusedCounts {
  readonly partitions: number
  /** Their replicas have not agreed again since the fault. */
  readonly exempt: number
  /** Only the offsets that were on a damaged disk. */
  readonly partly: number
}

/** The workloads that ran the library. */
export interface LibraryCounts {
  readonly workloads: number
  /** By reason, the workloads with a violation that no client could have avoided. */
  readonly excused: Readonly<Record<string, number>>
}

/** What a run says about the user's application, besides its findings. */
export interface ApplicationOutcome {
  /** In records, except for `commits`. */
  readonly traffic: Readonly<Record<'sent' | 'acknowledged' | 'fetched' | 'commits', number>>
  /** What the scenario allows, or may be intended. */
  readonly notes: readonly string[]
  /** Why a run without findings proves nothing. */
  readonly inconclusive: readonly string[]
  /** The records in the fed topics. */
  readonly fed: number
  /** It has worked, and has fetched all its input: the commands of `expect` can check its store. */
  readonly hasFinished: boolean
  /** For an inconclusive run: the text of a scenario file that would decide it. */
  readonly scenario?: string
  /** For the ids that those commands print, by the field that they are in. */
  readonly stories?: Readonly<Record<string, readonly InputStory[]>>
}

/** The outcome of one run. */
export interface Verdict {
  readonly plan: Plan
  /** A hash of all events: equal for equal runs. */
  readonly hash: string
  readonly findings: readonly Finding[]
  readonly fired: readonly Fired[]
  /** How often each marked place in the code was reached. */
  readonly places: Readonly<Record<string, number>>
  /** How often each invariant was checked. */
  readonly looks: Readonly<Record<string, number>>
  /** How often each shape of request was sent, such as `Produce v9 acks=1 zstd plain 1e3 bytes`. */
  readonly shapes: Readonly<Record<string, number>>
  readonly counts: RunCounts
  /** Missing if the run did not complete. */
  readonly excused?: ExcusedCounts
  /** Missing if no workload ran the library, or the run did not complete. */
  readonly library?: LibraryCounts
  /** Missing if the plan has no program, feed or expectation. */
  readonly application?: ApplicationOutcome
}

/** One timeline entry. Operations are reported when they end, so entries are not in order. */
export interface TimelineEntry {
  readonly atUs: number
  /** `broker-2`, `client-1`, `F3`, `orders-0`. */
  readonly lane: string
  readonly what: string
  /** The new state of the lane: `running`, `killed`; for a partition the id of its leader. */
  readonly state?: string
  /** An operation: its index in the history, its outcome, and when it ended. */
  readonly operation?: {
    readonly index: number
    readonly outcome: 'ok' | 'fail' | 'info'
    readonly endedAtUs: number
  }
}

/** Options of a run; none of them changes what happens in it. */
export interface SimulateOptions {
  /** Ends the run at this virtual time, whatever phase it is in: for an invariant that breaks earlier. */
  readonly endsAtMs?: number | undefined
  /** An error that ends the run becomes a finding, with its time and stack; otherwise the run rejects. */
  readonly reportsErrors?: boolean
  readonly told?: (entry: TimelineEntry) => void
  /** Called with every event until it returns false, to find the first difference between two runs. */
  readonly traced?: (event: { readonly atUs: number; readonly text: string }) => boolean
}

/** Runs a plan. */
export type Simulate = (plan: Plan, options?: SimulateOptions) => Promise<Verdict>
