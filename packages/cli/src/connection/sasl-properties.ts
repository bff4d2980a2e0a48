// Turns the `sasl.*` properties of Java and of librdkafka into the client's SASL options.

import type { SaslOptions } from '@actorlog/client'
import { parseJaas } from '@actorlog/config'
import { usageError } from '../command-error.ts'
import { endpointToken, unsignedToken } from './oauth-tokens.ts'
import type { Properties } from './properties.ts'

const mechanisms = {
  plain: 'PLAIN',
  'scram-sha-256': 'SCRAM-SHA-256',
  'scram-sha-512': 'SCRAM-SHA-512',
  oauthbearer: 'OAUTHBEARER',
} as const

/** The options; undefined if no property names a mechanism or credentials. */
export function saslOf(properties: Properties): SaslOptions | undefined {
  const names = ['sasl.mechanism', 'sasl.mechanisms']
  const { module, options } = jaasOf(properties.text('sasl.jaas.config'))
  if (properties.text(...names)?.toUpperCase() === 'GSSAPI' || module.includes('Krb5')) {
    throw usageError('Kerberos (GSSAPI) is not supported; use PLAIN, SCRAM or OAUTHBEARER')
  }
  const token = tokenOf(properties, options)
  const extensions = Object.fromEntries([
    ...[...options].flatMap(([name, value]) => {
      const extension = /^(?:unsecuredLoginE|e)xtension_(.+)/.exec(name)?.[1]
      return extension === undefined ? [] : [[extension, value]]
    }),
    ...(properties.text('sasl.oauthbearer.extensions')?.match(/[^,]+/g) ?? []).map((it) =>
      it.split(/=(.*)/s, 2),
    ),
  ])
  const { username, password } = loginOf(properties)
  const usual = module.includes('Scram') ? 'SCRAM-SHA-256' : 'PLAIN'
  const mechanism = properties.choice(mechanisms, ...names)

  if (mechanism === 'OAUTHBEARER' || (mechanism === undefined && token !== undefined)) {
    if (token !== undefined) return { mechanism: 'OAUTHBEARER', token, extensions }
    throw usageError(
      'OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url or sasl.oauthbearer.token',
    )
  }
  if (mechanism === undefined && username === undefined) return undefined
  if (!username || !password) {
    throw usageError(
      'SASL needs a user and a password: --user, and --password or ACTORLOG_PASSWORD',
    )
  }
  const tokenAuth = options.get('tokenauth') === 'true'
  return { mechanism: mechanism ?? usual, username, password, tokenAuth }
}

/** The user and the password, in either client's spelling. */
export function loginOf(
  properties: Properties,
): Record<'username' | 'password', string | undefined> {
  const { options } = jaasOf(properties.text('sasl.jaas.config'))
  return {
    username: properties.text('sasl.username') ?? options.get('username'),
    password: properties.text('sasl.password') ?? options.get('password'),
  }
}

function jaasOf(text: string | undefined): {
  module: string
  options: ReadonlyMap<string, string>
} {
  if (!text) return { module: '', options: new Map() }
  const parsed = parseJaas(text)
  if ('fault' in parsed) throw usageError(`sasl.jaas.config: ${parsed.fault}`)
  return parsed
}

function tokenOf(
  properties: Properties,
  jaas: ReadonlyMap<string, string>,
): string | (() => string | Promise<string>) | undefined {
  const own = (...names: readonly string[]): string | undefined =>
    properties.text(...names.map((name) => `sasl.oauthbearer.${name}`))
  // The endpoint says all that these would.
  own('method')
  properties.text('sasl.login.callback.handler.class', 'enable.sasl.oauthbearer.unsecure.jwt')
  const client = {
    id: own('client.id', 'client.credentials.client.id') ?? jaas.get('clientId'),
    secret: own('client.secret', 'client.credentials.client.secret') ?? jaas.get('clientSecret'),
    scope: own('scope') ?? jaas.get('scope'),
  }
  const url = own('token.endpoint.url')
  const token = own('token')
  const subject =
    /(?:^|\s)principal=(\S+)/.exec(own('config') ?? '')?.[1] ??
    jaas.get('unsecuredLoginStringClaim_sub')
  if (token !== undefined) return token
  if (url !== undefined) return endpointToken(url, client)
  return subject === undefined ? undefined : () => unsignedToken(subject)
}
