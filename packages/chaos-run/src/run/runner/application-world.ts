// What the runner needs from its world, real or simulated: time, Kafka clients, and the application's processes.

import type { ClientParts } from '@actorlog/chaos/clients'
import type { FeedParams, Plan, TotalPlan } from '@actorlog/chaos/plan'
import type { CompileOptions, Scenario } from '@actorlog/chaos/scenario'
import type { World } from '@actorlog/chaos/world'
import type { Peer } from '@actorlog/io-interfaces'
import type { HarnessResults } from '../../checks/finding.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import type { FoundStores, RunPlan, TrialProgress } from '../../facts/run-plan.ts'
import type { TableResults, TableReview, TablesLook } from '../../facts/tables.ts'
import type { Judged } from '../../report/system-report.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'
import type { RunEvent } from '../../tap/events.ts'
import type { FinalLogs } from '../../tap/final-logs.ts'
import type { FaultWorld } from '../faults/fault-schedule.ts'
import type { FeedSource } from '../inputs/feeds.ts'
import type { HttpDoor } from '../inputs/http-requests.ts'
import type { Supervision } from './instances.ts'
import type { ApplicationRunner } from './runner.ts'

/** How a process ended by itself. */
export interface ProcessExit {
  readonly isFailure: boolean
  /** A failure that no request to stop explains. */
  readonly isCrash?: boolean
  /** A clause: `exited with code 1`. */
  readonly text: string
  /** The last lines that it has printed. */
  readonly output: readonly string[]
}

/** What a process tells the runner. */
export interface ProcessEvents {
  exited(exit: ProcessExit): void
  printed(line: string): void
  /** A fault that names a simulated client by its id has killed it. */
  killed(downMs: number): void
}

/** One running instance of the application. */
export interface ApplicationProcess {
  /** Whether a connection from this address is its own. */
  owns(peer: Peer): boolean
  /** SIGKILL; resolves when it has ended. */
  kill(): Promise<unknown>
  /** What `kill` has ended. The container of an `engine-client`, such as `docker run`, outlives that client. */
  killed?(): 'application' | 'engine-client' | 'unknown'
  /** SIGSTOP, and SIGCONT after `ms`; of several processes, for the one whose connection is from `peer`. */
  pause(ms: number, peer?: Peer): void
  /** A port at which it listens, where the system tells. */
  listensAt?(): number | undefined
  /** Ends a pause early, where that is possible. */
  resume?(): void
  /** SIGTERM, and SIGKILL after `graceMs`; resolves when it has ended. */
  stop(graceMs: number): Promise<unknown>
}

/** The world around an application. */
export interface ApplicationWorld extends Pick<World, 'nowMs' | 'later' | 'random'> {
  /** A client whose requests are not taken for the application's. */
  openClient(): ClientParts
  /** Starts the process of a slot, counted from 0; of several applications, that of the one named. */
  launch(slot: number, events: ProcessEvents, application?: string): Promise<ApplicationProcess>
  /** For `http` workloads, which a simulation does not have. */
  readonly http?: HttpDoor
  /**
   * The signals that cannot be delivered here, each with the cause. Without SIGTERM, `stop` kills at once. A launch may
   * add SIGSTOP.
   */
  readonly missingSignals?: Readonly<Partial<Record<'SIGSTOP' | 'SIGTERM', string>>>
  /** Moves the wall clocks of all brokers ahead, until the result is called. */
  advanceClocks?(ms: number): Promise<() => unknown>
  /** With databases in which the run finds the tables itself. */
  readonly tables?: TableSearch
  /** Ends the run at once, as inconclusive for this reason. */
  giveUp?(reason: string): void
  /** A promise was resolved: virtual time must stand still until its callbacks have run. */
  wake?(): void
}

/** Follows the logs of the cluster. */
export interface LogSource {
  /** Reads these topics up to their open transactions; with `isFinal`, to their ends. */
  read(topics: Iterable<string>, isFinal: boolean): Promise<FinalLogs>
  close?(): Promise<void>
}

/** What the commands of `expect` have found, and why some could not say. */
export type CommandResults = Required<Pick<HarnessResults, 'findings' | 'inconclusive'>>

/** Finds the tables of the applications. `wholes` have the history of each application, and the logs. */
export interface TableSearch extends Pick<TableResults, 'optionFor'> {
  /** Notes what the databases hold after these requests, and what changes in them while `idle` waits without input. */
  markStart(requests: ReadonlySet<string>, idle: () => Promise<unknown>): Promise<void>
  /** After the first inputs. `hasCommitted`: an application has done so since the look before. */
  look(wholes: readonly ApplicationEvidence[], hasCommitted: boolean): Promise<TablesLook>
  /** When the tables are at rest. `hasSeenJob`: the job of `--job-interval` has written to them. */
  choose(wholes: readonly ApplicationEvidence[], hasSeenJob: boolean): Promise<FoundStores>
  /** Begins a read of each chosen store, even if the last read is recent. */
  readSoon(): void
  /** After the faults; undefined if nothing was chosen. */
  review(wholes: readonly ApplicationEvidence[]): Promise<TableReview | undefined>
}

/** One application, and how its processes are supervised. */
export interface Supervised extends Supervision {
  readonly history: ApplicationHistory
}

/** Everything that `conduct` needs. `fault-injector` and `simulator` each have one. */
export interface RunWorld extends ApplicationWorld, FaultWorld {
  /** The plan that the cluster was started for; the battery's has no faults yet. */
  readonly plan: Plan
  /** The scenario as it was written, and the flags that change it. */
  readonly written?: { readonly scenario: Scenario; readonly options: CompileOptions }
  /** In the order of the plan's `applications`; without those there is one, which has no name. */
  readonly applications: readonly [Supervised, ...Supervised[]]
  /** Aborts when the run is interrupted or over. */
  readonly signal: AbortSignal
  /** How long the application may take to connect. */
  readonly startMs: number
  /** The least time that an application with input left gets after healing; undefined: it is not waited for. */
  readonly catchUpMs: number | undefined
  /** The time between two reads of the logs. */
  readonly lookMs: number
  /** In virtual time, which judging does not take: how long it would take now. */
  judgingMs?(): number
  /** In a run with stores: a first `{{n}}` from which on the ids are not those of earlier runs. */
  readonly firstNumber?: number | undefined
  /** The environment of the user's commands, which has the addresses of the services. */
  readonly variables?: Readonly<Record<string, string | undefined>>
  /** Called before the applications are started. */
  prepare?(runners: readonly ApplicationRunner[]): Promise<void>
  /** Encodes the records of a feed. */
  feedMaker?(feed: FeedParams): Promise<NonNullable<FeedSource['make']>>
  openLogs(signal: AbortSignal): LogSource
  /** Ends all faults, and waits for the cluster; resolves to the reason if that does not recover. */
  heal(): Promise<string | undefined>
  /** Absent where the commands run after the run. Of an application that has not finished, only doubled ids count. */
  runCommands?(evidence: ApplicationEvidence, isFinished: boolean): Promise<CommandResults>
  /** What the command of a total prints now; a text is the reason why that is unknown. */
  readTotal?(total: TotalPlan): Promise<number | string>
  /** The age in ms of each transaction that a database keeps open although its connection has closed. */
  readonly abandonedTransactions?: (() => Promise<readonly number[]>) | undefined
  /** Shows the plan, once, before any fault. */
  planned?(plan: RunPlan): void
  /** Shows how far the faults have come, at each trial and once a second. */
  progressed?(progress: TrialProgress): void
  /** Gets what there is to judge when `signal` has ended the run, before `conduct` rejects. */
  interrupted?(judged: readonly Judged[]): void
  /** Shows an event. */
  told?(event: RunEvent): void
  /** Shows what the requests have revealed, or that a pass has become impossible, long before the report. */
  noticed?(text: string): void
}
