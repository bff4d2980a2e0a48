// What a step of the battery is. Each has a file in `list/`, and `battery.ts` has their order.

import type { RequestSet } from '@actorlog/chaos/faults/application'
import type { AimedInput, PlannedFault } from '@actorlog/chaos/plan'
import type { ScenarioFault } from '@actorlog/chaos/scenario'
import type { BatteryPart } from '../../facts/battery-part.ts'
import type { Danger, Path } from '../../facts/coverage.ts'
import type { Pattern } from '../../facts/patterns.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'

/** One kind of failure that the battery tries. */
export interface BatteryStep {
  /** For `--step`, and for reports. */
  readonly name: string
  /** What happens, for the manual. */
  readonly summary: string
  /** It applies to an application that meets all of these. */
  readonly needs: readonly Need[]
  /** It goes on until each path has met this, within a limit. */
  readonly danger: Danger
  /** What the input must be like at each of its faults that is not aimed at one input. */
  readonly patterns?: readonly Pattern[]
  /** It often finds a bug of an application's own code, so `--battery quick` has it. */
  readonly isQuick?: boolean
  /** How long it takes, if that is far from a few seconds. `--shard` balances by it. */
  readonly usualSeconds?: number
  /** When it is run alone, its moments are repeated, since not each one finds what it can. */
  readonly repeatsAlone?: boolean
  /** Its fault may keep the feeds from writing, so it waits until the application has just got records. */
  readonly beginsAtFetch?: boolean
  /**
   * If a failed call makes the application send, as to a dead-letter topic, the moment is repeated with that send
   * lost.
   */
  readonly holdsFailureSends?: boolean
  moments(subject: Subject, setting: Setting): readonly Moment[]
  /** What stays untried although it applies. */
  gaps?(subject: Subject, setting: Setting): readonly (Obstacle | false)[]
  /** One of its faults, for a further attempt at a path that has not met the danger. */
  aimedAt?(fault: PlannedFault, path: Path): PlannedFault
}

/** One trial as it is planned: faults that act together, and the seconds that they usually take. */
export interface Moment {
  /** `a crash after call 3 of 7`. */
  readonly name: string
  readonly seconds: number
  readonly faults: readonly ScenarioFault[]
  /** The one input that its faults are aimed at. */
  readonly input?: AimedInput
  /** It comes before or after the moments of all other steps. */
  readonly place?: 'first' | 'last' | undefined
  /** It lasts until the requests of these sets have got all their errors. */
  readonly exhausts?: readonly RequestSet[]
}

/** Why something is not tried. `gap` is the kind of failure that stays untried, if the user could have it tried. */
export interface Obstacle {
  readonly reason: string
  readonly gap?: string
}

/** Undefined if the application meets it. */
export type Need = (subject: Subject) => Obstacle | undefined

/** What a step may depend on besides its application. */
export interface Setting {
  /** All applications of the run. */
  readonly subjects: readonly Subject[]
  /** That of `--time`. */
  readonly timeMs?: number | undefined
  /** The step of `--step`. */
  readonly step?: string | undefined
  readonly part?: BatteryPart | undefined
}

/** One application, as it has shown itself without faults. */
export interface Subject {
  /** Its name in `applications`. */
  readonly name?: string | undefined
  readonly history: ApplicationHistory
  /** How many of its processes run at once. */
  readonly instances?: number
  /** The output of a record has been sent after that of a later record of its partition. */
  readonly hasOvertaken?: boolean
  /** How many calls to services it makes for one input. */
  readonly roundTrips?: number
  /** The same for each kind of record, if there are several. A kind that was not counted has none. */
  readonly kinds?: readonly { readonly name: string; readonly roundTrips?: number | undefined }[]
  /** The services that it calls for its input. */
  readonly services?: readonly string[]
  /** A proxy has seen a statement for its input that can be made to fail. */
  readonly hasStatements?: boolean
  /** Those of its databases whose statements no proxy can read. */
  readonly opaqueDatabases?: readonly string[]
  /** Where its statements cannot be made to fail: `within the transactions of DB`. */
  readonly skippedStatements?: readonly string[]
  /** Whether the run can judge what it makes of an event at two offsets. */
  readonly duplicates?: 'judged' | Obstacle
  /** Those of its services that are built-in receivers. */
  readonly receivers?: readonly string[]
  /** It may write a database that no proxy stands in front of. */
  readonly isUnproxied?: boolean
  /** All that is checked outside the cluster is in files of SQLite. */
  readonly isInFiles?: boolean
  /** A command checks what it writes outside the cluster, and no service has a proxy. */
  readonly isCheckedOutside?: boolean
  /** The services with a proxy, if the checked database may be none of them. */
  readonly unrelatedServices?: readonly string[]
}

/** Whether a run has the step with this name. */
export function hasStep({ step, part }: Pick<Setting, 'step' | 'part'>, name: string): boolean {
  return part ? part.steps.includes(name) : (step ?? name) === name
}
