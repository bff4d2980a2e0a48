// The SCRAM credentials and delegation tokens in the metadata, as authentication needs them.
import {
  type EarlierPrincipal,
  isGarbled,
  ownerSpellingsOf,
  type ScramMechanism,
  type ScramSecret,
} from '@actorlog/access'
import { aclsOf, delegationTokenOf, scramCredentialOf, tokenHmac } from '@actorlog/metadata'
import type { BrokerView } from '../view/broker-view.ts'

const MECHANISM_IDS = { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 } as const

export function storedScramSecret(
  { image }: BrokerView,
  mechanism: ScramMechanism,
  user: string,
): ScramSecret | undefined {
  return scramCredentialOf(image, MECHANISM_IDS[mechanism], user)
}

/** Undefined if it is unknown or expired, if its owner's name is garbled, or if tokens are disabled. */
export function storedToken(
  { image, settings, timestamp }: BrokerView,
  tokenId: string,
): { readonly owner: string; readonly password: string; readonly expiresAtMs: number } | undefined {
  const secretKey = settings.text('delegation.token.secret.key')
  const token = delegationTokenOf(image, tokenId, timestamp)
  if (!secretKey || token === undefined || isGarbled(token.owner)) return undefined
  const password = Buffer.from(tokenHmac(secretKey, tokenId)).toString('base64')
  return { owner: token.owner, password, expiresAtMs: Number(token.expirationTimestamp) }
}

/** The spellings in which ACLs may have the owner of a token. */
export function ownerSpellings({ image }: BrokerView, owner: string): EarlierPrincipal[] {
  const stored = aclsOf(image).map(({ principal }) => principal)
  return ownerSpellingsOf(owner, stored)
}
