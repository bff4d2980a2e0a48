// How a client proves who it is.

import { invalidArgument } from '../errors.ts'
import { refuseUnknownOptions } from '../unknown-options.ts'

/** The mechanisms whose credentials a cluster stores. */
export type ScramMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512'

/** A user name and password. */
export interface PasswordSasl {
  /** The SASL mechanism, which the brokers must have enabled. */
  readonly mechanism: 'PLAIN' | ScramMechanism
  /** The name of the user. */
  readonly username: string
  /** The password of the user. */
  readonly password: string
  /** SCRAM only: `username` is the id of a delegation token, and `password` its HMAC in base64. */
  readonly tokenAuth?: boolean
}

/** An OAuth 2 bearer token. */
export interface OAuthSasl {
  /** The SASL mechanism, which the brokers must have enabled. */
  readonly mechanism: 'OAUTHBEARER'
  /**
   * A function is called for every connection and re-authentication, so it should cache its token. After
   * `requestTimeout` a call is given up, and the client asks again.
   */
  readonly token: string | (() => string | Promise<string>)
  /** SASL extensions (KIP-342). */
  readonly extensions?: Readonly<Record<string, string>>
}

/** The `sasl` option of `connect`. */
export type SaslOptions = PasswordSasl | OAuthSasl

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const

/** The options, validated. The mechanism may be in lower case, as for kafkajs. */
export function checkedSasl(given: SaslOptions): SaslOptions {
  const name = String(given.mechanism).toUpperCase()
  const mechanism = mechanisms.find((each) => each === name)
  if (mechanism === undefined) {
    const what = name === 'GSSAPI' ? 'Kerberos (GSSAPI)' : `the SASL mechanism ${name}`
    throw invalidArgument(`${what} is not supported; use one of ${mechanisms.join(', ')}`)
  }
  if (mechanism === 'OAUTHBEARER') {
    refuseUnknownOptions('sasl', given, { mechanism: true, token: true, extensions: true })
    if ('token' in given && given.token) return { ...given, mechanism }
    throw invalidArgument('OAUTHBEARER needs a token, or a function that returns one')
  }
  const names = { mechanism: true, username: true, password: true, tokenAuth: true } as const
  refuseUnknownOptions('sasl', given, names)
  const isText = (value: unknown): boolean => typeof value === 'string' && value !== ''
  if ('username' in given && isText(given.username) && isText(given.password)) {
    return { ...given, mechanism }
  }
  throw invalidArgument(`${mechanism} needs a username and a password`)
}
