// Handlers share one decoded state, so the next commit stores what one that threw has changed.
import type { Mutant } from '../mutant.ts'

export const sharedState: Mutant = {
  id: 'L11',
  class: 'easy',
  summary: 'the state of an entity is not rolled back',
  edits: [
    {
      in: 'entities/store/states',
      find: 'prepare(loaded: LoadedState, isReadOnly: boolean, isGuarded = false): void {',
      put: 'prepare(loaded, isReadOnly, isGuarded = false) { const kept = (this.kept ??= new Map()); if (kept.has(loaded.id)) loaded.state = kept.get(loaded.id); else { this.fresh(loaded, true); kept.set(loaded.id, loaded.state); } } fresh(loaded, isReadOnly, isGuarded) {',
    },
  ],
}
