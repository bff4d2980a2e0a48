// The server's side of SASL OAUTHBEARER (RFC 7628). The token itself is verified by the broker.
import { type Exchange, type Step, unescapedName } from './mechanism.ts'

const SEPARATOR = '\u0001'
const HEADER = /^n,(?:a=([^,]+))?,$/
const AUTH = /^auth=bearer +([\w.~+/-]+=*)$/i

/** One message with the token; after a refusal one more, in which the client acknowledges it. */
export const oauthBearerExchange: Exchange = (message) => {
  const [header = '', ...pairs] = message.split(SEPARATOR)
  const found = HEADER.exec(header)
  const token = AUTH.exec(pairs.find((pair) => pair.startsWith('auth=')) ?? '')?.[1]
  if (found === null || token === undefined || !message.endsWith(SEPARATOR + SEPARATOR)) {
    return { failure: 'the OAUTHBEARER message is malformed' }
  }
  const [, actsAs] = found
  return {
    token,
    verified: (verdict): Step => {
      if ('fault' in verdict) {
        const challenge = JSON.stringify({
          status: 'invalid_token',
          error_description: verdict.fault,
        })
        return { challenge, next: () => ({ failure: challenge }) }
      }
      const { subject, earlierSubject = subject, expiresAtMs } = verdict
      if (actsAs !== undefined && unescapedName(actsAs) !== subject) {
        return { failure: "the authorization id is not the token's subject" }
      }
      const identity = { principal: `User:${subject}`, expiresAtMs }
      if (earlierSubject === subject) return { identity, reply: '' }
      const earlier = [{ principal: `User:${earlierSubject}`, grants: true }]
      return { identity: { ...identity, earlier }, reply: '' }
    },
  }
}
