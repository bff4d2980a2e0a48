// Leaders hold the fetches of followers for a shorter time.
import type { Mutant } from '../mutant.ts'

export const briefPatience: Mutant = {
  id: 'N06',
  class: 'harmless',
  summary: 'followers fetch more often',
  edits: [
    {
      in: 'actors/peers/replica-fetcher',
      find: "const waitMs = settings.number('replica.fetch.wait.max.ms')",
      put: 'const waitMs = 300;',
    },
  ],
}
