// A pool of a plain module: each function that the module exports is a handler, and there is no state.

import { types } from 'node:util'
import { ActorError } from '../../errors.ts'
import { isService } from '../services/service.ts'
import { type AnyDefinition, type Behavior, isStream, streamsOf } from './definition.ts'

type Exports = Readonly<Record<string, unknown>>
type Job = (...args: unknown[]) => unknown

/**
 * The messages of a module's functions, as their senders see them: `FunctionsOf<typeof import('./work.js')>`. A generic
 * function loses its type parameters, and an overloaded function keeps only its last signature.
 */
export type FunctionsOf<Module> = 0 extends 1 & Module
  ? Module
  : JobsOf<Module extends AnyFunction ? { default: Module } : Module>

type AnyFunction = (...args: never) => unknown

type JobsOf<Exported> = {
  [Name in keyof Exported as Exported[Name] extends AnyFunction
    ? Name
    : never]: Exported[Name] extends (...args: infer Args) => infer Reply
    ? (...args: Args) => Awaited<Reply>
    : never
}

/** The name of a module's pool in errors and events: that of its file, without the ending. */
export function nameOfModule(url: string): string {
  const file = url.startsWith('file:') ? new URL(url).pathname.split('/').at(-1) : undefined
  return decodeURIComponent(file ?? '').replace(/\.\w+$/, '') || 'module'
}

/** The definition of the members. In a function, `this` is the actor's context. */
export function definitionOfModule(url: string, exports: Exports): AnyDefinition {
  // The exports of a CommonJS module are the fields of its default export. Node repeats that export.
  const { 'module.exports': _, ...named } = exports
  // An ES module that was compiled to CommonJS has its own default among those fields.
  const all = [...Object.entries(Object(exports['default'])), ...Object.entries(named)]
  const on: Record<string, Behavior['on'][string]> = {}
  for (const [name, job] of all) {
    if (isStream(job))
      on[name] = async function* (this: unknown, _state, ...args) {
        return yield* job.apply(this, args)
      }
    else if (isJob(job))
      on[name] = function (this: unknown, _state, ...args) {
        return job.apply(this, args)
      }
  }
  if (Object.keys(on).length === 0) {
    const text = `${url} exports no function, so its pool would have no handler. Write "export" before each function that the pool is to run.`
    throw new ActorError('ACTOR_NOT_LOADABLE', text)
  }
  const services = all.map(([, value]) => value).filter(isService)
  return {
    kind: 'actorlog.actor',
    name: nameOfModule(url),
    module: url,
    behavior: { on, services },
  }
}

/** What the main thread must know of a plain module, by names. */
export interface ModuleContents {
  readonly functions: readonly string[]
  readonly streams: readonly string[]
  readonly services: readonly string[]
}

export function contentsOf({ behavior: { on, services = [] } }: AnyDefinition): ModuleContents {
  return {
    functions: Object.keys(on),
    streams: streamsOf(on),
    services: services.map(({ name }) => name),
  }
}

/** Calling a generator would run none of its code. */
function isJob(value: unknown): value is Job {
  return typeof value === 'function' && !types.isGeneratorFunction(value)
}
