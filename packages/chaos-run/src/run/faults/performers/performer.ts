// What the file of each fault of the application provides.
import type { PlannedFault } from '@actorlog/chaos/plan'
import type { Origin } from '../../../tap/events.ts'
import type { ApplicationRunner } from '../../runner/runner.ts'

/** Called each time that a fault acts, with the place in words. */
export type Fired = (where: string) => void

/** How a kind of fault acts on an application. The catalogue of faults has its parameters. */
export interface Performer {
  /** It stops the work of its application, so it waits until no other application is disturbed. */
  readonly endsWork?: boolean
  /** The signal that it needs besides SIGKILL. */
  signal?(fault: PlannedFault): 'SIGSTOP' | 'SIGTERM' | undefined
  /** Whether an application does what it needs. It would wait in vain for another, and hold up the rest. */
  suits?(runner: ApplicationRunner, fault: PlannedFault): boolean
  /** Whether it acts on all that suit it. Otherwise they take turns. */
  hitsAll?(fault: PlannedFault): boolean
  /** Acts, within the request of `origin` if one has triggered it. Resolves to false if its moment did not come. */
  perform(
    runner: ApplicationRunner,
    fault: PlannedFault,
    fired: Fired,
    origin?: Origin,
  ): Promise<boolean>
}
