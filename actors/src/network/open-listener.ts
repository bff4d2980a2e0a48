// One listener of a running broker: what its connections share, and who a client is before any SASL.
import {
  ANONYMOUS,
  type Identity,
  type ListenerOptions,
  type PrincipalMapper,
  parsePrincipalRules,
  type SecurityProtocol,
} from '@actorlog/access'
import { assert } from '@actorlog/assert'
import type { Address, Peer } from '@actorlog/io-interfaces'
import type { BrokerView } from '../view/broker-view.ts'
import { listenerView } from '../view/listener-view.ts'
import { Credentials } from './credentials.ts'
import { SaslConnection } from './sasl-connection.ts'

/** Keeps the listener's secrets in private fields, where no inspection finds them. */
export class OpenListener {
  readonly protocol: SecurityProtocol
  /** Answers with the addresses of this listener. */
  readonly view: BrokerView
  /** With the port that it is bound to; undefined until it listens. */
  address: Address | undefined
  readonly #options: ListenerOptions
  readonly #credentials: Credentials
  readonly #userOf: PrincipalMapper

  constructor(options: ListenerOptions, view: BrokerView) {
    const { name, protocol, tls, sasl, principalRules = '' } = options
    const rules = parsePrincipalRules(principalRules)
    assert(typeof rules === 'function', 'the principal mapping rules were checked', { name })
    assert(protocol.endsWith('SSL') === (tls !== undefined), 'TLS has a certificate', { name })
    assert(protocol.startsWith('SASL') === (sasl !== undefined), 'SASL has mechanisms', { name })
    this.protocol = protocol
    this.view = listenerView(view, name)
    this.#options = options
    this.#credentials = new Credentials(view, sasl?.users ?? [])
    this.#userOf = rules
  }

  /** Whom the transport proves, or why the client is refused. */
  identityOf({ tls }: Peer): Identity | { readonly refusal: string } {
    if (this.#options.tls === undefined) return { principal: ANONYMOUS }
    if (tls === undefined) return { refusal: 'this network does not support TLS' }
    const { subject, earlierSubjects } = tls
    if (subject === undefined || this.#options.sasl !== undefined) return { principal: ANONYMOUS }
    const user = this.#userOf(subject)
    const earlier = earlierSubjects && this.#userOf.earlier(subject, earlierSubjects)
    if (user) return { principal: `User:${user}`, earlier }
    return { refusal: `no rule of ssl.principal.mapping.rules applies to ${subject}` }
  }

  /** The SASL state for a new connection; undefined if the listener has no SASL. */
  newSasl(): SaslConnection | undefined {
    const { sasl } = this.#options
    return sasl && new SaslConnection(sasl, this.#credentials, this.view.kafkaVersion)
  }
}
