// Where a test fixture gets the facts of one test: from a cluster, or from the containers of an `exec`.
import type { Cluster } from '@actorlog/broker'
import type { ShownHistory } from '../history/history-text.ts'
import { notesOf } from './cluster-notes.ts'
import type { Outcome } from './outcome.ts'

/** The outcome has all its facts. */
export interface TestFacts {
  readonly outcome: Outcome
  readonly history: ShownHistory
}

/** `read` tells what has happened since the last `mark`. */
export interface FactsSource {
  mark(): Promise<void>
  read(): Promise<TestFacts>
}

export function factsOf(cluster: Cluster): FactsSource {
  return {
    mark: () => notesOf(cluster).mark(),
    async read() {
      const notes = await notesOf(cluster).read('mark')
      // A start does not wait for this code.
      const { outcomeOf } = await import('./outcome.ts')
      return { outcome: outcomeOf(notes, 'all'), history: notes.history }
    },
  }
}
