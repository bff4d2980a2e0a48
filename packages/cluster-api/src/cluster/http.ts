// The HTTP API of a cluster that was started from the library.

import type { Cluster as Brokers } from '@actorlog/broker'
import { ActorlogError } from '@actorlog/client'
import { notesOf } from '@actorlog/cluster-history/facts'
import type { HttpServer } from '@actorlog/http-api'
import type { OwnClient } from '@actorlog/listeners/clients'
import type { ResetOptions } from '@actorlog/operations'
import type { ClusterOptions } from './cluster-options.ts'

/** What the server's owner does on request, and where it listens besides loopback. */
interface HttpOwner {
  readonly stop: () => void
  readonly reset: (options: ResetOptions) => Promise<void>
  readonly host: string | undefined
  /** As in `--name`, for the console. */
  readonly name: string | undefined
  /** The folder of the checkout that has started the cluster. */
  readonly checkout?: string | undefined
}

export function servesHttp(options: ClusterOptions): boolean {
  return (options.http ?? false) !== false || options.console === true
}

/** Starts the server if the option asks for one. */
export async function serveHttp(
  { brokers, ownClient }: { readonly brokers: Brokers; readonly ownClient?: OwnClient | undefined },
  options: ClusterOptions,
  { stop, reset, host, name, checkout }: HttpOwner,
): Promise<HttpServer | undefined> {
  if (!servesHttp(options)) return undefined
  const { http = true } = options
  const port = typeof http === 'boolean' ? 0 : http
  if (!Number.isInteger(port) || port < 0 || port > 65_535) {
    throw new ActorlogError('INVALID_ARGUMENT', `http must be true or a port, not ${http}`)
  }
  await notesOf(brokers).begin()
  const { serve } = await import('@actorlog/http-api')
  try {
    return await serve(
      { cluster: brokers, stop, reset, ownClient },
      port,
      options.console === true,
      { host, name, checkout },
    )
  } catch (cause) {
    const hint = 'http: true picks a free port'
    throw new ActorlogError('START_FAILED', `cannot serve HTTP on port ${port}`, { cause, hint })
  }
}
