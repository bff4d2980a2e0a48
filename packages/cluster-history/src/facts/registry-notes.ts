// Keeps the refusals of a schema registry that its clients have not overcome.
import type { Answer } from '@actorlog/schema-registry/thread'
import { type Fact, type Found, keyOf } from './fact.ts'

const REFUSALS_MAX = 1_000

/** Clients ask for a subject's own setting, and then take the registry's. */
const ROUTINE: ReadonlySet<string> = new Set([
  'SUBJECT_COMPATIBILITY_NOT_CONFIGURED',
  'SUBJECT_MODE_NOT_CONFIGURED',
])
/** The answers to "look it up, and register it if it is missing" and to "delete it if it is there". */
const MISSING: ReadonlySet<string> = new Set([
  'SUBJECT_NOT_FOUND',
  'VERSION_NOT_FOUND',
  'SCHEMA_NOT_FOUND',
  'SUBJECT_SOFT_DELETED',
])
/** The same request may succeed later. After other errors, its success is that of another schema. */
const PASSING: ReadonlySet<string> = new Set([
  ...MISSING,
  'TOO_MANY_REQUESTS',
  'STORE_ERROR',
  'OPERATION_TIMED_OUT',
])

interface Refusal extends Found {
  readonly fact: Fact & { readonly kind: 'refused-schema-request' }
}

/** Of one run, or since one mark. */
export class RegistryNotes {
  readonly #refusals = new Map<string, Refusal>()
  isUsed = false
  isTruncated = false

  get facts(): Found[] {
    return [...this.#refusals.values()]
  }

  note({ request, subject, refusal }: Answer, at: number): void {
    this.isUsed = true
    if (refusal === undefined) return this.#succeeded(request, subject)
    const { error, reason } = refusal
    if (ROUTINE.has(error) || (MISSING.has(error) && request.startsWith('DELETE '))) return
    const key = keyOf(request, error)
    const times = (this.#refusals.get(key)?.fact.times ?? 0) + 1
    if (times === 1 && this.#refusals.size >= REFUSALS_MAX) this.isTruncated = true
    else {
      const fact = { request, subject, error, reason, times }
      this.#refusals.set(key, { fact: { kind: 'refused-schema-request', ...fact }, at })
    }
  }

  #succeeded(request: string, subject: string | undefined): void {
    const isRegistration = subject !== undefined && /^POST .*\/versions$/.test(request)
    for (const [key, { fact }] of this.#refusals) {
      const isRepeated = fact.request === request && PASSING.has(fact.error)
      const isCreated = isRegistration && fact.subject === subject && MISSING.has(fact.error)
      if (isRepeated || isCreated) this.#refusals.delete(key)
    }
  }
}
