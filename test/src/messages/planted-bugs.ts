// Bugs that the judge must find, each with the rule that finds it. They are edits of the compiled product.
import type { Edit } from './virtual-run.ts'

/** One bug. */
export interface PlantedBug extends Edit {
  readonly rule: string
}

export const PLANTED_BUGS: Readonly<Record<string, PlantedBug>> = {
  'a closed port throws': {
    rule: 'no-crash',
    module: 'actors/frame-link.js',
    find: 'const advice = ',
    put: 'throw error; const advice = ',
  },
  'a result waits for the end of the tick': {
    rule: 'finished-result',
    module: 'actors/handler-call.js',
    find: 'from?.sendNow([REPLY',
    put: 'from?.send([REPLY',
  },
  'an obeyed abort is a failure': {
    rule: 'state',
    module: 'actors/handler-call.js',
    find: 'hasObeyed(error) {',
    put: 'hasObeyed(error) { return false;',
  },
  'the stop of a child overtakes its messages': {
    rule: 'child',
    module: 'actors/hosted-actor.js',
    find: 'inEmptyContext(() => refs.partsOf(',
    put: 'void child.stopAfterMailbox(); void (() => refs.partsOf(',
  },
  'the last frames of a dead thread are not read': {
    rule: 'finished-result',
    module: 'actors/peers.js',
    find: 'this.receiveAllOf(peer);',
    put: ';',
  },
  'a timeout does not look for answers': {
    rule: 'finished-result',
    module: 'actors/open-asks.js',
    find: 'this.#receiveAnswers();',
    put: ';',
  },
  'the tells at a dead thread are not reported': {
    rule: 'reported',
    module: 'actors/mailbox-channel.js',
    find: 'this.recordDropped(this.#takeTell(), 0, loss);',
    put: 'this.#takeTell();',
  },
  'an error after a timeout reaches nobody': {
    rule: 'state',
    module: 'actors/hosted-actor.js',
    find: 'this.#report(message, error, isAwaited,',
    put: 'this.#report(message, error, call.isAsk,',
  },
  'jobs pile up on one thread': {
    rule: 'idle-thread',
    module: 'actors/pools/pool-intake.js',
    find: 'if (own === 0)',
    put: 'if (true)',
  },
  'the queue of a stopped pool is left to the garbage collector': {
    rule: 'all-free',
    module: 'actors/pools/pool-channel.js',
    find: 'this.all.freeQueues.give(this.#shared);',
    put: ';',
  },
}
