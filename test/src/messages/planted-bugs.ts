// Bugs that the judge must find, each with the rule that finds it. They are edits of the product's source.
import type { KindName } from './kinds.ts'
import type { Edit } from './product.ts'

/** One bug. */
export interface PlantedBug extends Edit {
  readonly kind: KindName
  readonly rule: string
}

export const PLANTED_BUGS: Readonly<Record<string, PlantedBug>> = {
  'a closed port throws': {
    kind: 'delivery',
    rule: 'no-crash',
    find: 'const advice = ',
    put: 'throw error; const advice = ',
  },
  'a result waits for the end of the tick': {
    kind: 'delivery',
    rule: 'finished-result',
    find: `this.sendNow([REPLY, window, ask, value])
  }`,
    put: 'this.send([REPLY, window, ask, value]); }',
  },
  'an obeyed abort is a failure': {
    kind: 'delivery',
    rule: 'state',
    find: 'hasObeyed(error: unknown): boolean {',
    put: 'hasObeyed(error) { return false;',
  },
  'the stop of a child overtakes its messages': {
    kind: 'delivery',
    rule: 'child',
    find: 'cell.endpoint.refs.partsOf(child.ref).outlet.stop()',
    put: 'stopAfterMailbox(child);',
  },
  'the last frames of a dead thread are not read': {
    kind: 'delivery',
    rule: 'finished-result',
    find: 'this.receiveAllOf(index)',
    put: ';',
  },
  'a timeout does not look for answers': {
    kind: 'delivery',
    rule: 'finished-result',
    find: 'this.#receiveAnswers()',
    put: ';',
  },
  'the tells at a dead thread are not reported': {
    kind: 'delivery',
    rule: 'reported',
    find: 'this.recordDropped(message, 0, loss)',
    put: ';',
  },
  'an error after a timeout reaches nobody': {
    kind: 'delivery',
    rule: 'state',
    find: 'cell.report(message, error, isAwaited,',
    put: 'cell.report(message, error, call.isAsk,',
  },
  'jobs pile up on one thread': {
    kind: 'delivery',
    rule: 'idle-thread',
    find: 'if (own === 0)',
    put: 'if (true)',
  },
  'the queue of a stopped pool is left to the garbage collector': {
    kind: 'delivery',
    rule: 'all-free',
    find: 'this.all.freeQueues.give(this.#shared)',
    put: ';',
  },
  'a full stash drops a tell': {
    kind: 'life',
    rule: 'awaited-tells',
    find: '#keepsSurplus({ envelope: { from, ask } }: HandlerCall): boolean {',
    put: '#keepsSurplus({ envelope: { from, ask } }) { return false;',
  },
  'a full stash slows no sender': {
    kind: 'life',
    rule: 'stash-bound',
    find: 'stashIsFull(stasher: Stasher): void {',
    put: 'stashIsFull(stasher) { return;',
  },
  'open work costs the hooks their time': {
    kind: 'life',
    rule: 'stop-once',
    find: 'get owingThreads(): number[] {',
    put: 'get owingThreads() { return [];',
  },
  'the earliest definition stops first': {
    kind: 'life',
    rule: 'stop-finishes',
    find: 'turn.reverse()).reverse()',
    put: 'turn.reverse())',
  },
  'a finished message gives the close no time': {
    kind: 'life',
    rule: 'close-finishes',
    find: 'noteProgress(now: Millis): void {',
    put: 'noteProgress(now) { return;',
  },
  'news overtakes the last tells': {
    kind: 'life',
    rule: 'news-order',
    find: 'mayBeLeft(key: string): boolean {',
    put: 'mayBeLeft(key) { return false;',
  },
  'the close counts no message of a worker': {
    kind: 'life',
    rule: 'close-reports',
    find: 'dropped += endpoint.table.lostOf(thread)',
    put: ';',
  },
  'a watcher hears of the first restart only': {
    kind: 'life',
    rule: 'restarts',
    find: 'if (--unheard > 0)',
    put: 'if (false)',
  },
  'the error of a tell is reported twice on one thread': {
    kind: 'delivery',
    rule: 'same-results',
    find: 'const failed = isAwaited ?',
    put: 'if (cell.endpoint.index === 0 && !isAwaited) cell.report(message, error); const failed = isAwaited ?',
  },
  'an idle stop drops the messages that race it': {
    kind: 'rooms',
    rule: 'true-outcome',
    find: 'for (const envelope of mailOf(cell))',
    put: "for (const envelope of lastReason?.type === 'idle' ? [] : mailOf(cell))",
  },
  'an actor by key with a timer is idle': {
    kind: 'rooms',
    rule: 'idle-stop',
    find: 'instance?.hasSingleTimer === true',
    put: 'false',
  },
  'a publish overtakes the tells that wait for room': {
    kind: 'rooms',
    rule: 'once-in-order',
    find: 'channel.messages.includes(message)',
    put: 'false',
  },
  'the death of a thread ends its subscriptions': {
    kind: 'rooms',
    rule: 'misses-none',
    find: 'else this.#add(cell, set)',
    put: ';',
  },
  'subscribers share one value': {
    kind: 'rooms',
    rule: 'own-copy',
    find: "this.#isImmutable ? args : copyOfPacked(args, 'all')",
    put: 'args',
  },
  'a publisher runs far ahead': {
    kind: 'rooms',
    rule: 'paced',
    find: 'capacity: WINDOW,',
    put: 'capacity: 4 * WINDOW,',
  },
  'a parent does not wait for a child on another thread': {
    kind: 'rooms',
    rule: 'children-first',
    find: 'child.isRemote ? child.stop() :',
    put: 'child.isRemote ? void child.stop() :',
  },
  "a child outlives its parent's thread": {
    kind: 'rooms',
    rule: 'orphans',
    find: 'this.#parentsDied(thread, reason))',
    put: '{})',
  },
  "a child's supervision does not decide on the death of its thread": {
    kind: 'rooms',
    rule: 'max-restarts',
    find: 'directiveFor(this, error)\n',
    put: "'restart'\n",
  },
  "the idle end of a pool's thread is a death": {
    kind: 'rooms',
    rule: 'no-event',
    find: 'disconnect(run.isFinished)',
    put: 'disconnect(false)',
  },
  "a pool's thread never ends": {
    kind: 'rooms',
    rule: 'threads-end',
    find: 'if (Number.isFinite(idleTimeoutMs)) this.#lookLater()',
    put: ';',
  },
}
