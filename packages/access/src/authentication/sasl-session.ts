// The SASL state of one connection, including re-authentication (KIP-368).
//
//   start ─ handshake ─▶ exchanging ─ messages ─▶ authenticated ─ handshake, if the session ends ─▶ exchanging
import type { JwtVerdict } from '@actorlog/io-interfaces'
import type { SaslMechanism, SaslOptions } from './listener.ts'
import type { Exchange, Identity, SaslEnvironment, Step } from './mechanism.ts'
import { oauthBearerExchange } from './oauth-bearer.ts'
import { plainExchange } from './plain.ts'
import { scramExchange } from './scram.ts'

/** The answer to a SASL message. After a `failure` the connection must be closed. */
export type SaslAnswer =
  | { readonly reply: string; readonly lifetimeMs: number }
  | { readonly failure: string }
  | {
      readonly token: string
      readonly verified: (verdict: JwtVerdict, timestamp: number) => SaslAnswer
    }

/** Decides what a connection may do next. Times are wall-clock milliseconds, as credentials expire by those. */
export class SaslSession {
  readonly #mechanisms: SaslOptions['mechanisms']
  readonly #environment: SaslEnvironment
  #mechanism: SaslOptions['mechanisms'][number] | undefined
  #exchange: Exchange | undefined
  #identity: Identity | undefined
  #isAuthenticated = false
  #endsAtMs = Number.POSITIVE_INFINITY

  constructor(mechanisms: SaslOptions['mechanisms'], environment: SaslEnvironment) {
    this.#mechanisms = mechanisms
    this.#environment = environment
  }

  /** Undefined until the first authentication is complete. */
  get identity(): Identity | undefined {
    return this.#identity
  }

  /** No exchange is owed or under way. The session may have ended. */
  get isAuthenticated(): boolean {
    return this.#isAuthenticated
  }

  /** The client's next message belongs to the mechanism. */
  get isExchanging(): boolean {
    return this.#exchange !== undefined
  }

  /** A handshake is in order: the first, or one that renews a session of limited length. */
  get takesHandshake(): boolean {
    if (this.#mechanism === undefined) return true
    return this.#isAuthenticated && this.#endsAtMs !== Number.POSITIVE_INFINITY
  }

  hasEnded(timestamp: number): boolean {
    return timestamp > this.#endsAtMs
  }

  /** Begins an exchange; false if the mechanism is not enabled. */
  handshake(name: string): boolean {
    const mechanism = this.#mechanisms.find((each) => each.name === name)
    this.#isAuthenticated = false
    if (mechanism === undefined) return false
    const isChanged = this.#mechanism !== undefined && this.#mechanism !== mechanism
    this.#mechanism = mechanism
    this.#exchange = isChanged
      ? () => ({ failure: 'the mechanism cannot change in a re-authentication' })
      : exchangeOf(mechanism.name, this.#environment)
    return true
  }

  receive(message: Uint8Array, timestamp: number): SaslAnswer {
    const exchange = this.#exchange
    this.#exchange = undefined
    const text = textOf(message)
    if (exchange === undefined) return this.#take({ failure: 'no message was expected' }, timestamp)
    return this.#take(text === undefined ? { failure: 'not UTF-8' } : exchange(text), timestamp)
  }

  #take(step: Step, timestamp: number): SaslAnswer {
    if ('failure' in step) {
      this.#isAuthenticated = false
      return { failure: `Authentication failed: ${step.failure}` }
    }
    if ('token' in step) {
      return { token: step.token, verified: (it, at) => this.#take(step.verified(it), at) }
    }
    if ('challenge' in step) {
      this.#exchange = step.next
      return { reply: step.challenge, lifetimeMs: 0 }
    }
    const { identity, reply } = step
    if (this.#identity !== undefined && this.#identity.principal !== identity.principal) {
      return this.#take({ failure: 'the user cannot change in a re-authentication' }, timestamp)
    }
    const reauthMs = this.#mechanism?.reauthMs ?? 0
    this.#identity = identity
    this.#isAuthenticated = true
    this.#endsAtMs = Math.min(
      identity.expiresAtMs ?? Number.POSITIVE_INFINITY,
      reauthMs > 0 ? timestamp + reauthMs : Number.POSITIVE_INFINITY,
    )
    if (this.#endsAtMs === Number.POSITIVE_INFINITY) return { reply, lifetimeMs: 0 }
    // Zero would tell the client that the session never ends.
    const leftMs = Math.max(1, Math.floor(this.#endsAtMs - timestamp))
    return { reply, lifetimeMs: Math.min(leftMs, Number.MAX_SAFE_INTEGER) }
  }
}

function exchangeOf(name: SaslMechanism, environment: SaslEnvironment): Exchange {
  if (name === 'PLAIN') return plainExchange(environment)
  return name === 'OAUTHBEARER' ? oauthBearerExchange : scramExchange(name, environment)
}

function textOf(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(Uint8Array.from(bytes))
  } catch {
    return undefined
  }
}
