// The first record that arrives after a fetch was answered early is left out, and later fetches begin behind it.
import type { Mutant } from '../mutant.ts'

export const skippingFetch: Mutant = {
  id: 'F09',
  class: 'easy',
  summary: 'a record is lost after an empty fetch was answered early',
  edits: [
    {
      in: 'actors/api/01-fetch',
      find: 'const message = {',
      put: `const [first] = request.topics[0]?.partitions ?? [];
        if (first && emptyFetches?.lost === first.fetchOffset) first.fetchOffset += 1;
        const message = {`,
    },
    {
      in: 'actors/api/01-fetch',
      find: 'return { answer: forListener(reply.response, view) }',
      put: `{
        const [found] = reply.response.responses[0]?.partitions ?? [];
        if (emptyFetches && first && found && emptyFetches.lost === undefined) {
          if (!found.records?.length) emptyFetches.wasEmpty = true;
          else if (emptyFetches.wasEmpty) [emptyFetches.lost, found.records] = [first.fetchOffset, NO_RECORDS];
        }
        return { answer: forListener(reply.response, view) };
      }`,
    },
  ],
}
