// Finds the hooks of the test runner that has loaded the calling file, without depending on any runner.

import { createRequire } from 'node:module'
import { runInThisContext } from 'node:vm'
import { ActorlogError } from '@actorlog/client'
import type { HookCall } from './failed-test.ts'

type Hook = (run: () => Promise<void>) => unknown
type TimedHook = (run: () => Promise<void>, timeoutMs?: number) => unknown

/** A runner's hooks, under the names of Jest and vitest or those of node:test and Mocha; its whole module will do. */
export type TestHooks =
  | Readonly<Record<'beforeAll' | 'afterAll' | 'beforeEach' | 'afterEach', TimedHook>>
  | Readonly<Record<'before' | 'after' | 'beforeEach' | 'afterEach', Hook>>

/** The same hooks for every runner. */
export type Hooks = Readonly<
  Record<'beforeAll', Hook> &
    Record<
      'afterAll' | 'beforeEach' | 'afterEach',
      (run: (call: HookCall) => Promise<void>) => unknown
    >
>

/** Jest's 5 s may not be enough on a busy machine. */
const hookMsMax = 60_000

/** The hooks that were given, or else those of the current runner. */
export function hooksOf(given: TestHooks | undefined): Hooks {
  const hooks = given ?? detected()
  if (!isHooks(hooks)) {
    throw new ActorlogError('INVALID_ARGUMENT', "useCluster cannot find the test runner's hooks", {
      hint: 'pass hooks: { beforeAll, afterAll, beforeEach, afterEach }',
    })
  }
  if ('beforeAll' in hooks) {
    return {
      beforeAll: (run) => hooks.beforeAll(run, hookMsMax),
      afterAll: (run) => hooks.afterAll(withCall(run), hookMsMax),
      beforeEach: (run) => hooks.beforeEach(withCall(run), hookMsMax),
      afterEach: (run) => hooks.afterEach(withCall(run), hookMsMax),
    }
  }
  const { before, after, beforeEach, afterEach } = hooks
  return {
    beforeAll: before,
    afterAll: (run) => after(withCall(run)),
    beforeEach: (run) => beforeEach(withCall(run)),
    afterEach: (run) => afterEach(withCall(run)),
  }
}

/** It declares no parameter: Jest would pass a callback for it, and vitest reads parameters as names of fixtures. */
function withCall(run: (call: HookCall) => Promise<void>): () => Promise<void> {
  return function (this: unknown) {
    // biome-ignore lint/complexity/noArguments: vitest refuses a rest parameter too.
    return run({ self: this, context: arguments[0], suite: arguments[1] })
  }
}

function detected(): unknown {
  if (isHooks(globalThis)) return globalThis
  // Bun has node:test too, but its hooks do not run around the tests of bun:test.
  if (process.versions['bun'] !== undefined) return createRequire(import.meta.url)('bun:test')
  // vitest is an ES module, and cannot be required; its workers keep it here for tests inside source files.
  const vitest: unknown = Reflect.get(globalThis, '__vitest_index__')
  // Jest without globals runs us in a context of its own.
  const isOtherRunner = '__vitest_worker__' in globalThis || runInThisContext('Object') !== Object
  return vitest ?? (isOtherRunner ? undefined : createRequire(import.meta.url)('node:test'))
}

function isHooks(value: unknown): value is TestHooks {
  const has = (...names: readonly string[]): boolean =>
    names.every((name) => typeof Reflect.get(Object(value), name) === 'function')
  return has('beforeEach', 'afterEach') && (has('beforeAll', 'afterAll') || has('before', 'after'))
}
