// Says what a failure of TLS means, and what to do.

import type { Address } from '@actorlog/io-interfaces'
import { ActorlogError } from '../errors.ts'

/** By OpenSSL's code: why, and the remedy. */
const causes: readonly (readonly [RegExp, string, string])[] = [
  [
    /ALTNAME_INVALID/,
    'its certificate is for another host name',
    'connect by a name in the certificate, or set tls.servername',
  ],
  [
    /CERT_HAS_EXPIRED|CERT_NOT_YET_VALID/,
    'its certificate is not valid at this time',
    "renew the broker's certificate, or check this machine's clock",
  ],
  [
    /ALERT_(CERTIFICATE|BAD_CERTIFICATE|UNKNOWN_CA|HANDSHAKE_FAILURE|ACCESS_DENIED)/,
    'it did not accept the client',
    'pass a client certificate that the broker trusts',
  ],
  [
    /SELF_SIGNED|UNABLE_TO_(GET|VERIFY)|CERT_(UNTRUSTED|SIGNATURE)/,
    'its certificate is signed by an authority that this client does not trust',
    "pass that authority's certificate: tls.ca, or --tls-ca",
  ],
  [
    /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/,
    'it does not speak TLS',
    'connect without TLS, or to an SSL listener',
  ],
]

/** The error for a failed handshake, or for an alert right after it. */
export function tlsError({ host, port }: Address, code: string): ActorlogError {
  const [, why, hint] = causes.find(([form]) => form.test(code)) ?? []
  if (why !== undefined && hint !== undefined) {
    return new ActorlogError('TLS_FAILED', `TLS with ${host}:${port} failed: ${why} (${code})`, {
      hint,
    })
  }
  // A broker that is stopping looks the same as one that took our greeting for an oversized request.
  return new ActorlogError(
    'BROKER_UNREACHABLE',
    `${host}:${port} ended the TLS handshake (${code})`,
    {
      retriable: true,
      hint: 'check that this listener uses TLS',
    },
  )
}

/** Whether the credentials are at fault, so that no other broker need be asked. */
export function isSecurityFailure(error: unknown): boolean {
  return error instanceof ActorlogError && /SASL|^TLS_/.test(error.code)
}
