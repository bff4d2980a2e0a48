// For `withSystem`: reads the variables that a step's function shares with the code around it. Only the inspector
// shows those, and where there is none, no variable is found.
//
// Its scopes have each variable that any closure uses, and nothing tells which of them the step reads. So they are
// narrowed to the words of the step's source. That chooses only what a test is told, and never a run's way or result.
import type { Runtime, Session } from 'node:inspector'
import { inspectValue } from '@actorlog/io-node/inspect-values'

/** Bun and Deno have only a part of it, and Node's permission model forbids it. */
const HAS_INSPECTOR =
  process.features.inspector &&
  !(Reflect.has(process, 'permission') || 'bun' in process.versions || 'deno' in process.versions)
const HOLDER = 'actorlog.variables'
const SHOWN = { depth: 4, maxArrayLength: 1000, compact: false, customInspect: false }
const holder: { of?: unknown; values?: Record<string, unknown> } = {}
let session: Session | undefined

/** The variables of enclosing functions and blocks that the source of `work` names, with their values as text. */
export function variablesOf(work: object): Map<string, string> {
  return new Map([...valuesOf(work)].map(([name, value]) => [name, textOf(value)]))
}

export function textOf(value: unknown): string {
  // Node marks each promise with ids of its own.
  return inspectValue(value, SHOWN).replace(/.*\[Symbol\(.*/g, '')
}

/** As `variablesOf`, with the values themselves. */
export function valuesOf(work: object): Map<string, unknown> {
  const found = new Map<string, unknown>()
  if (!HAS_INSPECTOR) return found
  const words = new Set(`${work}`.match(/[\w$]+/g))
  const values: Record<string, unknown> = Object.create(null)
  Object.assign(holder, { of: work, values })
  Reflect.set(globalThis, Symbol.for(HOLDER), holder)
  const [of, into] = ['of', 'values'].map((key) => {
    const expression = `globalThis[Symbol.for('${HOLDER}')]?.${key}`
    return post('evaluate', { expression, objectGroup: HOLDER }).result
  })
  Reflect.deleteProperty(globalThis, Symbol.for(HOLDER))
  const scopes = propertiesOf(of).internalProperties?.find(({ name }) => name === '[[Scopes]]')
  for (const { value: scope } of propertiesOf(scopes?.value).result ?? []) {
    if (!/^(Closure|Block|Catch)/.test(scope?.description ?? '')) continue
    for (const { name, value } of propertiesOf(scope).result ?? []) {
      if (!words.has(name) || found.has(name) || value?.type === 'function') continue
      const functionDeclaration = 'function (name, value) { this[name] = value }'
      const given = { objectId: into?.objectId, arguments: [{ value: name }, value ?? {}] }
      post('callFunctionOn', { ...given, functionDeclaration })
      found.set(name, values[name])
    }
  }
  post('releaseObjectGroup', { objectGroup: HOLDER })
  return found
}

function propertiesOf(object?: Runtime.RemoteObject): Partial<Runtime.GetPropertiesReturnType> {
  const { objectId } = object ?? {}
  return objectId === undefined ? {} : post('getProperties', { objectId, ownProperties: true })
}

/** A session in the same thread answers at once. */
function post<Answer = Runtime.EvaluateReturnType>(method: string, params: object): Answer {
  if (session === undefined) {
    session = new (process.getBuiltinModule('node:inspector').Session)()
    session.connect()
  }
  let answer: unknown
  session.post(`Runtime.${method}`, params, (error, result) => {
    answer = error ?? result
  })
  if (answer instanceof Error) throw answer
  return Object(answer)
}
