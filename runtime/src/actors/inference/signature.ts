// Decides whether the definition that a module exports on a worker thread is the definition that the caller has given.
import type { ServiceUser } from '../services/service.ts'
import type { Origin } from './origin.ts'

/** What two threads compare of a definition. */
export interface Signature {
  /** The user has listed it in `sameAsExport`. */
  readonly isDeclared: boolean
  /** Of its handlers, services, topics and interceptors. They show a module that differs on a worker. */
  readonly names: string
  /** Undefined if no file has made the definition while it loaded. */
  readonly place: Place | undefined
}

/** The file that has made a definition, and which of that file's definitions with this name it is. */
interface Place {
  readonly file: string
  readonly isEsModule: boolean
  readonly byCalls: string
  readonly byOrder: string
}

/** What a signature reads of a definition. */
interface Signed {
  readonly origin?: Origin | undefined
  readonly behavior: ServiceUser & {
    readonly on: object
    readonly interceptors?: readonly { readonly name: string }[]
  }
  readonly topicNames?: readonly string[]
}

/** Undefined for a plain module, which only the threads import. */
export function signatureOf(
  { origin, behavior, topicNames }: Signed,
  isDeclared = false,
): Signature | undefined {
  if (origin === undefined) return undefined
  const services = behavior.services?.map(({ name }) => name)
  const interceptors = behavior.interceptors?.map(({ name }) => name)
  const names = JSON.stringify([Object.keys(behavior.on), services, topicNames, interceptors])
  return { isDeclared, names, place: placeOf(origin) }
}

/** The totals show a file that makes further definitions on one of the threads, which shifts the others. */
function placeOf({ load, calls, index, repeat }: Origin): Place | undefined {
  if (load === undefined) return undefined
  return {
    file: load.file,
    isEsModule: load.isEsModule,
    byCalls: `${calls} ${repeat} of ${load.countByCalls.get(calls)}`,
    byOrder: `${index} of ${load.count}`,
  }
}

export function isExport(given: Signature | undefined, exported: Signature | undefined): boolean {
  if (given === undefined || exported === undefined) return given === exported
  if (given.names !== exported.names) return false
  return given.isDeclared || isSamePlace(given.place, exported.place)
}

function isSamePlace(given: Place | undefined, exported: Place | undefined): boolean {
  if (given === undefined || given.file !== exported?.file) return false
  if (given.byCalls === exported.byCalls) return true
  // Jest, vitest and hooks of `require` compile a file in their own way, so it has other lines than on a worker.
  const mayHaveOtherLines = !given.isEsModule || !exported.isEsModule
  return mayHaveOtherLines && given.byOrder === exported.byOrder
}
