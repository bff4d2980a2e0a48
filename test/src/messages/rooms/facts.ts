// What only the programs about rooms note. An instance is named by the index of its entry 'born', and an actor by its
// label (`roleOf` in `plan.ts`).

/** One fact. */
export type RoomsFact =
  /** The instance `by` is about to spawn a child, whose label has this entry's index. */
  | { readonly type: 'spawning'; readonly role: string; readonly by: number }
  | {
      readonly type: 'born'
      readonly label: string
      readonly worker: number
      readonly parent?: string | undefined
    }
  /** The end of the hook `start`, or of the hook `stop`. */
  | { readonly type: 'ready' | 'startFailed' | 'gone'; readonly instance: number }
  /** The beginning of the hook `stop`. */
  | { readonly type: 'ending'; readonly instance: number; readonly reason: string }
  /** Before the call that sends. `to` is a label or the key of a set, and `by` is absent for the main program. */
  | {
      readonly type: 'posting'
      readonly id: number
      readonly how: 'tell' | 'ask' | 'publish'
      readonly to: string
      readonly by?: number | undefined
    }
  /** After that call. */
  | { readonly type: 'posted'; readonly id: number }
  | { readonly type: 'taken'; readonly id: number; readonly instance: number }
  | {
      readonly type: 'done'
      readonly id: number
      readonly instance: number
      readonly hasThrown: boolean
    }
  /** Before `subscribe`, after it, and before `unsubscribe`. `id` is the message whose handler calls. */
  | {
      readonly type: 'joining' | 'joined' | 'leaving'
      readonly instance: number
      readonly set: string
      readonly id?: number | undefined
    }
  | { readonly type: 'timerSet' | 'timerFired'; readonly instance: number }
  /** Before an order to stop. */
  | { readonly type: 'ordering'; readonly to: string; readonly isOwn: boolean }
  /** `system.stop` has resolved. */
  | { readonly type: 'obeyed'; readonly order: number }
  | { readonly type: 'watching'; readonly label: string; readonly by?: number }
  /** The hook `terminated` of the instance `by` runs, or `system.terminated` has resolved. */
  | { readonly type: 'terminated'; readonly label: string; readonly by?: number }
  /** A job blocks its thread for longer than its pool allows. */
  | { readonly type: 'overrun'; readonly worker: number }
  /** The main program awaits each publish from this one on. */
  | { readonly type: 'pacing'; readonly set: string }
  | { readonly type: 'released' }
  /** Nothing was due any more, or the program has given up waiting. */
  | { readonly type: 'rest' }
  /** The program itself has seen a rule broken. */
  | { readonly type: 'broken'; readonly rule: string; readonly text: string }
