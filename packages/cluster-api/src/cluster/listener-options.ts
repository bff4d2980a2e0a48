// The options of `Cluster.start` about listeners: `host`, `advertise`, `tls`, `sasl`, and Kafka's settings for them.

import type { ClusterOptions as BrokerOptions } from '@actorlog/broker'
import { ActorlogError } from '@actorlog/client'
import { isListenerSetting } from '@actorlog/config'
import type { OwnClient } from '@actorlog/listeners/clients'
import { errorCodes } from '@actorlog/protocol'
import { type ClusterOptions, warnOfSettings, withProviders } from './cluster-options.ts'

/** The brokers' options, and how the cluster's own client gets in. */
export interface SecuredOptions {
  readonly brokerOptions: BrokerOptions
  readonly ownClient?: OwnClient
  /** The certificate of the authority that `tls` has made. */
  readonly ca?: string | undefined
}

/** `plain` with the listeners that are asked for. The code for them is loaded only then. */
export async function withListeners(
  plain: BrokerOptions,
  options: ClusterOptions,
): Promise<SecuredOptions> {
  const { host, advertise, tls = false, sasl } = options
  const isText = (value: unknown): boolean => typeof value === 'string' && value !== ''
  const expect = (isValid: boolean, message: string): void => {
    if (!isValid) throw new ActorlogError('INVALID_ARGUMENT', message)
  }
  expect(typeof (options.acl ?? false) === 'boolean', 'acl must be true or false')
  expect(typeof tls === 'boolean', 'tls must be true or false; certificates go in config, as ssl.*')
  expect(
    sasl === undefined || (isText(sasl?.username) && isText(sasl.password)),
    'sasl needs a username and a password',
  )
  expect(
    [host, advertise].every((it) => it === undefined || isText(it)),
    'host and advertise must be strings that are not empty',
  )
  const needsSuperUser = Boolean(plain.properties['authorizer.class.name']?.trim())
  const isAsked = tls || needsSuperUser || (host ?? advertise ?? sasl) !== undefined
  if (!isAsked && !Object.keys(plain.properties).some(isListenerSetting))
    return { brokerOptions: plain }
  const { ListenerError, resolveListeners } = await import('@actorlog/listeners')
  const { newAuthority } = await import('@actorlog/io-node/local-authority')
  const authority = tls ? newAuthority() : undefined
  try {
    const { cluster, ownClient, warnings, notes } = resolveListeners({
      brokers: plain.brokers,
      kafkaVersion: plain.kafkaVersion,
      properties: plain.properties,
      loopback: plain.host,
      port: options.port === undefined ? undefined : plain.ports[0],
      defaultPort: 0,
      host,
      advertise,
      authority,
      needsSuperUser,
      superUser: sasl && {
        name: sasl.username,
        password: withProviders(options.config, (it) => it.resolvePassword(sasl.password, 'sasl')),
      },
    })
    warnOfSettings([...notes, ...warnings])
    return { brokerOptions: { ...plain, ...cluster }, ownClient, ca: authority?.cert }
  } catch (cause) {
    if (!(cause instanceof ListenerError)) throw cause
    const hint = cause.fix && { hint: `run ${cause.fix.join(' ')}` }
    throw new ActorlogError('INVALID_CONFIG', cause.message, {
      errno: errorCodes.INVALID_CONFIG,
      cause,
      ...hint,
    })
  }
}
