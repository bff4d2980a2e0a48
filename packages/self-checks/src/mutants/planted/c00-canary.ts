// Fails about one run in a hundred, always the same ones: a hunt that misses it does not work at all.
import type { Mutant } from '../mutant.ts'

export const canary: Mutant = {
  id: 'C00',
  class: 'canary',
  summary: 'for some topic ids, produce responses return an offset that is one too high',
  edits: [
    {
      in: 'actors/partition/leading',
      find: 'const answers = data.append(appends, this.#moment(context))',
      put: `const answers = data.append(appends, this.#moment(context));
for (const answer of answers) if (answer.errorCode === 0 && /^Q[A-T]/.test(this.#options.props.topicId)) answer.baseOffset += 1;`,
    },
  ],
}
