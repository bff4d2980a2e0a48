// Turns the `sasl.oauthbearer.*` settings of one listener into its rules for tokens.
import { resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { KafkaVersion } from '@actorlog/config'
import type { JwtOptions } from '@actorlog/io-interfaces'
import { KeyStoreError, readTrustAnchors } from '@actorlog/io-node/key-stores'
import { readTextFile } from '@actorlog/user-io/input'
import { inlinePem } from './inline-pem.ts'
import { ListenerError, type ListenerSettings } from './listener-settings.ts'

const KEYS_URL = 'sasl.oauthbearer.jwks.endpoint.url'
const ISSUER = 'sasl.oauthbearer.expected.issuer'
const AUDIENCE = 'sasl.oauthbearer.expected.audience'
const VALIDATORS = /^org\.apache\.kafka\..*\.(Default|Broker)JwtValidator$/

/** Undefined if the listener takes unsigned tokens. `jaas` has the options of its login module; `warn` is loud. */
export function jwtOf(
  name: string,
  settings: ListenerSettings,
  jaas: ReadonlyMap<string, string>,
  warn: (message: string) => void,
  kafkaVersion: KafkaVersion | undefined,
): JwtOptions | undefined {
  const error = (why: string, fix?: readonly string[]): ListenerError =>
    new ListenerError(`listener ${name}: ${why}`, fix)
  const handler = 'sasl.server.callback.handler.class'
  const isUnsecured = /Unsecured/.test(settings.ownText(handler) ?? '')
  const keys = isUnsecured ? undefined : settings.text(KEYS_URL)
  const validator = settings.text('sasl.oauthbearer.jwt.validator.class')
  if (validator !== undefined && !VALIDATORS.test(validator)) {
    throw error('sasl.oauthbearer.jwt.validator.class names a Java class, which cannot be loaded')
  }
  if (keys === undefined) {
    const wantsKeys =
      /BearerValidator/.test(settings.text(handler) ?? '') || validator !== undefined
    if (wantsKeys && !isUnsecured) throw error(`verifying tokens needs ${KEYS_URL}`)
    const option = [...jaas.keys()].find((it) => it.startsWith('unsecuredValidator'))
    if (option !== undefined) throw error(`sasl.jaas.config: ${option} is not supported`)
    const advice = isUnsecured ? `${handler} asks for that` : `set ${KEYS_URL}`
    const idle = [ISSUER, AUDIENCE].filter((it) => settings.text(it) !== undefined)
    const despite = idle.length > 0 ? `, despite ${idle.join(' and ')}` : ''
    warn(
      `TOKENS ARE NOT VERIFIED: listener ${name} takes unsigned tokens, so a client can be any user${despite}; ${advice}`,
    )
    return undefined
  }
  const keysUrl = keysUrlOf(keys, error)
  if (kafkaVersion === '4.4') expectVerifiedClaims(settings, error)
  return {
    keysUrl,
    keysCa: /^https:/i.test(keysUrl) ? keysCaOf(jaas, error) : undefined,
    keysRefreshMs: settings.number('sasl.oauthbearer.jwks.endpoint.refresh.ms', 3_600_000),
    keysRetryMs: settings.number('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms', 100),
    keysRetryMaxMs: settings.number('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms', 10_000),
    issuer: settings.text(ISSUER),
    audiences: settings.list(AUDIENCE),
    ...(kafkaVersion === '4.4' && { takesAnyAudience: true }),
    subjectClaim: settings.text('sasl.oauthbearer.sub.claim.name') ?? 'sub',
    scopeClaim: settings.text('sasl.oauthbearer.scope.claim.name') ?? 'scope',
    clockSkewSeconds: settings.number('sasl.oauthbearer.clock.skew.seconds', 30),
  }
}

type Failure = (why: string, fix?: readonly string[]) => ListenerError

/** Since 4.4, Kafka starts only if the audience and the issuer are verified, or a setting waives that. */
function expectVerifiedClaims(settings: ListenerSettings, error: Failure): void {
  for (const [claim, expected] of Object.entries({ audience: AUDIENCE, issuer: ISSUER })) {
    const waiver = `sasl.oauthbearer.allow.unverified.${claim}`
    const text = settings.text(waiver)?.toLowerCase() ?? 'false'
    if (text !== 'true' && text !== 'false') throw error(`${waiver} must be true or false`)
    if (text === 'true' || settings.list(expected).length > 0) continue
    throw error(
      `with Kafka 4.4, verifying tokens needs ${expected}, or ${waiver}=true to accept any ${claim}`,
    )
  }
}

/** A file is checked at once; a server may start after the cluster. */
function keysUrlOf(written: string, error: Failure): string {
  if (/^https?:/i.test(written) && URL.canParse(written)) return written
  try {
    const path = /^file:/i.test(written) ? fileURLToPath(written) : resolve(written)
    if (Array.isArray(JSON.parse(readTextFile(path)).keys)) return pathToFileURL(path).href
  } catch {
    // Reported below, without the parser's quotation of the file.
  }
  throw error(`${KEYS_URL} must be an HTTP URL, or a readable file with a JSON Web Key Set`)
}

/** Kafka takes the trust store for the endpoint from the options of the login module. */
function keysCaOf(jaas: ReadonlyMap<string, string>, error: Failure): string[] | undefined {
  const own = ['ssl.keystore.location', 'ssl.keystore.key'].find((it) => jaas.has(it))
  if (own !== undefined) throw error(`sasl.jaas.config: ${own} is not supported`)
  const inline = inlinePem(jaas.get('ssl.truststore.certificates'))
  const path = jaas.get('ssl.truststore.location')
  if (path === undefined) return inline === undefined ? undefined : [inline]
  try {
    return readTrustAnchors(path, jaas.get('ssl.truststore.password'))
  } catch (cause) {
    throw cause instanceof KeyStoreError ? error(cause.message, cause.fix) : cause
  }
}
