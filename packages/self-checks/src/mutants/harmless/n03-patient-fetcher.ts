// Followers wait a little longer after an error.
import type { Mutant } from '../mutant.ts'

export const patientFetcher: Mutant = {
  id: 'N03',
  class: 'harmless',
  summary: 'a longer backoff after a failed fetch',
  edits: [
    {
      in: 'actors/peers/replica-fetcher',
      find: "const BACKOFF_MS = OWN_DEFAULTS['replica.fetch.backoff.ms']",
      put: 'const BACKOFF_MS = 80;',
    },
  ],
}
