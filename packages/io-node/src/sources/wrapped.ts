// Wraps the clocks and the sources of chance for good. A module may copy such a function, and a named import follows
// only `syncBuiltinESMExports`, which is slow.
import nodeModule from 'node:module'
import { performance } from 'node:perf_hooks'
import { CHANCE } from './chance.ts'
import { CLOCKS } from './clocks.ts'
import { current } from './current.ts'
import type { AnyFunction, Source } from './source.ts'

let isSynced = false

/** Wraps each source that is not wrapped. A test's mocks may have taken a wrapper away since the last call. */
export function wrapSources(): void {
  // A mock that was restored may have left a copy, which would hide each replacement on the prototype.
  if (performance.now === Object.getPrototypeOf(performance).now)
    Reflect.deleteProperty(performance, 'now')
  for (const source of CLOCKS) wrap(source)
  for (const source of CHANCE) wrap(source)
  // Only once, as it would also give named imports a test's mocks for good. Not every runtime has that function.
  if (!isSynced) nodeModule.syncBuiltinESMExports?.()
  isSynced = true
}

/** The function of Node that a wrapper stands for. */
export function unwrapped<Wrapper extends object>(wrapper: Wrapper): Wrapper {
  return (current.originals.get(wrapper) ?? wrapper) as Wrapper
}

function wrap(source: Source): void {
  const { key, isGetter } = source
  const owner = source.owner()
  if (owner === undefined) return
  const real: AnyFunction | undefined = isGetter
    ? Reflect.getOwnPropertyDescriptor(owner, key)?.get
    : Reflect.get(owner, key)
  if (typeof real !== 'function' || current.originals.has(real)) return
  // The wrapper inherits the function's members, such as those of a mock, and its name and length.
  const wrapper: AnyFunction = Object.setPrototypeOf(source.wrap(real), real)
  Reflect.deleteProperty(wrapper, 'name')
  Reflect.deleteProperty(wrapper, 'length')
  current.originals.set(wrapper, real)
  if (isGetter) Reflect.defineProperty(owner, key, { get: wrapper })
  else Reflect.defineProperty(owner, key, { value: wrapper, writable: true, configurable: true })
}
