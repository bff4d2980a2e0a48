// What the run without faults has shown of the applications. The user sees it before any fault, and in the report.

import type { StorePlan, TablePlan, TotalPlan, Where } from '@actorlog/chaos/plan'

/** One station on the way of an input. */
export interface PlanNode {
  /** `table`: a store or total in a known table. `store`, `total`: what a command prints. `service`: a proxied one. */
  readonly kind:
    | 'requests'
    | 'application'
    | 'topic'
    | 'table'
    | 'store'
    | 'total'
    | 'receiver'
    | 'service'
  /** `POST /orders`, `api`, `orders`, `the store`. */
  readonly name: string
  /** Of a table: the columns that are checked. */
  readonly columns?: readonly string[]
}

/** Inputs go from one node to another; both are positions in `nodes`. */
export interface PlanEdge {
  readonly from: number
  readonly to: number
  /** From an application with several input topics: the nodes of those that have a path to this output. */
  readonly inputs?: readonly number[]
}

/** An output that was seen, and in which a loss or a double would go unnoticed. */
export interface Unfollowed {
  /** `topic audit`, `table sessions`, `the rows of the store to topic orders`. */
  readonly output: string
  /** A clause: `it gets the ids of few or none of the inputs`. */
  readonly reason: string
}

/** What is going to be checked, and how long that takes. */
export interface RunPlan {
  readonly nodes: readonly PlanNode[]
  readonly edges: readonly PlanEdge[]
  readonly unfollowed: readonly Unfollowed[]
  /** The fields of the user's values into which a feed writes ids of its own. */
  readonly replaced: readonly { readonly topic: string; readonly field: string }[]
  /** How many calls to services one input makes, for each application that makes some. */
  readonly calls: readonly { readonly application?: string; readonly count: number }[]
  /** Errors of requests that are first made under a fault add to both. */
  readonly trials: number
  readonly estimatedMs: number
  /** Why no pass is possible, in a run whose faults go on since the requests show a risk that they may bring about. */
  readonly obstacles: readonly string[]
  /** What the world adds, such as the `--stored` that is equal to a table which it has found. */
  readonly lines: readonly string[]
}

/** How far the faults have come. */
export interface TrialProgress {
  readonly step: string
  readonly done: number
  readonly trials: number
  readonly leftMs: number
}

/** A total that a world has found. */
export interface FoundSum {
  readonly plan: TotalPlan
  /** `the sum of accounts.balance`. */
  readonly title: string
  /** It stays the same while its rows change. */
  readonly isConstant: boolean
  /** Its value, and the inputs that this has. */
  readonly start: { readonly value: number; readonly inputs: ReadonlySet<string> }
}

/** A table in which a loss or a double would go unnoticed. No run passes with one. */
export interface UncheckedTable extends Unfollowed {
  /** The names that `--ignore-table` must be given. */
  readonly excuses: readonly string[]
  /** How it might be checked after all. */
  readonly advice?: string
  /** It needs no excuse if one of these topics is checked. */
  readonly topics?: readonly string[]
  /** The run goes on to its faults, for the sake of the other checks. */
  readonly allowsFaults?: boolean
}

/** What a world has found in the applications' databases. From then on its logs and `readTotal` have them too. */
export interface FoundStores {
  /** Each is expected to get every input once, as with `--stored`. Its rows include those of the first inputs. */
  readonly stores: readonly (StorePlan & { readonly where?: Where })[]
  readonly totals: readonly FoundSum[]
  /** The tables that are emptied again, and must be so after the faults. */
  readonly queues?: readonly TablePlan[]
  readonly unchecked?: readonly UncheckedTable[]
  /** For the plan. */
  readonly lines?: readonly string[]
  /** Why no verdict is possible, such as where it has looked in vain; the run then ends before any fault. */
  readonly unjudgeable?: readonly string[]
  /** No input has changed any table. */
  readonly isUntouched?: boolean
}
