// Who a client is, and what it may do.

export { isGarbled, ownerSpellingsOf } from './authentication/garbled-names.ts'
export {
  ADMIN_LISTENER,
  type ListenerOptions,
  SASL_MECHANISMS,
  type SaslMechanism,
  type SaslOptions,
  SECURITY_PROTOCOLS,
  type SecurityProtocol,
  type StaticUser,
} from './authentication/listener.ts'
export type {
  Identity,
  SaslEnvironment,
  ScramAccount,
  ScramMechanism,
  ScramSecret,
} from './authentication/mechanism.ts'
export {
  ADMIN_PRINCIPAL,
  ANONYMOUS,
  type EarlierPrincipal,
  grantingSpellings,
} from './authentication/principal.ts'
export { type PrincipalMapper, parsePrincipalRules } from './authentication/principal-rules.ts'
export { type SaslAnswer, SaslSession } from './authentication/sasl-session.ts'
export {
  type Acl,
  ALLOW,
  type Client,
  OPERATIONS_OF,
  Operation,
  PREFIXED,
  ResourceType,
} from './authorization/acl.ts'
export { Authorizer, type Explanation } from './authorization/authorizer.ts'
export { type Allowance, ClientQuotas } from './quotas/client-quotas.ts'
