// Principals, as text of the form `Type:name`.

/** The principal of a client that has not authenticated. */
export const ANONYMOUS = 'User:ANONYMOUS'

/** The cluster's own commands. Every certificate, token and password of a client gives the type `User`. */
export const ADMIN_PRINCIPAL = 'Cluster:actorlog-admin'

/** A client's principal as an earlier release spelled it, which ACLs and `super.users` may still have. */
export interface EarlierPrincipal {
  readonly principal: string
  /** False: only denials of it count. */
  readonly grants: boolean
}

/** The principal, and then those of its earlier spellings whose rights it has. */
export function grantingSpellings(
  principal: string,
  earlier: readonly EarlierPrincipal[] = [],
): string[] {
  return [...new Set([principal, ...earlier.flatMap((it) => (it.grants ? it.principal : []))])]
}
