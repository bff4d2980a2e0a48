// What the parts of the runner share.
import type { ApplicationHistory } from '../../tap/application-history.ts'
import type { RunEvent } from '../../tap/events.ts'
import type { ApplicationWorld } from './application-world.ts'
import type { Waits } from './waits.ts'

/** The world, the history and the waits of a run. */
export interface RunnerContext {
  readonly world: ApplicationWorld
  readonly history: ApplicationHistory
  readonly waits: Waits
  /** Records an event, and shows it. */
  note(event: RunEvent): void
}
