// GetTelemetrySubscriptions and PushTelemetry (KIP-714): tells clients which metrics the client-metrics resources ask
// for, and checks what they push. There are no plug-ins to pass metrics to, so they are then discarded.
import { crc32c, type Uuid, uuidFromBytes, ZERO_UUID } from '@actorlog/bytes'
import { topicMatcher } from '@actorlog/groups'
import { ConfigResource } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { PushTelemetryRequest } from '@actorlog/protocol/client'
import { getTelemetrySubscriptionsApi, pushTelemetryApi } from '@actorlog/protocol/client'
import type { TelemetryClient } from '../view/broker-access.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { type ApiHandler, type Caller, handler } from './api.ts'

const INTERVAL_MS = 300_000
/** zstd, lz4, gzip, snappy: Kafka's order of preference. */
const CODECS = [4, 3, 1, 2]
/** As in Kafka; beyond it the client that was idle longest is forgotten. */
const CLIENTS_MAX = 16_384

/** All subscriptions that match a client, merged. */
interface Subscription {
  readonly subscriptionId: number
  readonly pushIntervalMs: number
  readonly requestedMetrics: readonly string[]
}

export const getTelemetrySubscriptionsHandler: ApiHandler = handler({
  api: getTelemetrySubscriptionsApi,
  scatter(request, view, caller) {
    const clientInstanceId =
      request.clientInstanceId === ZERO_UUID
        ? uuidFromBytes(Uint8Array.from({ length: 16 }, () => view.draw() * 256))
        : request.clientInstanceId
    // The first push after this request may come at any time.
    if (view.access.telemetryClients.get(clientInstanceId)?.hasTerminated === false)
      view.access.telemetryClients.delete(clientInstanceId)
    return {
      answer: {
        throttleTimeMs: 0,
        errorCode: errorCodes.NONE,
        clientInstanceId,
        ...subscriptionOf(clientInstanceId, view, caller),
        acceptedCompressionTypes: CODECS,
        telemetryMaxBytes: view.settings.number('telemetry.max.bytes'),
        deltaTemporality: true,
      },
    }
  },
})

export const pushTelemetryHandler: ApiHandler = handler({
  api: pushTelemetryApi,
  scatter(request, view, caller) {
    const { clientInstanceId: id, terminating: hasTerminated } = request
    const subscription = subscriptionOf(id, view, caller)
    const clients = view.access.telemetryClients
    const errorCode = pushError(request, subscription, clients.get(id), view)
    if (errorCode === errorCodes.NONE) {
      clients.delete(id)
      clients.set(id, { dueAt: view.now + subscription.pushIntervalMs, hasTerminated })
      const [idlest = id] = clients.keys()
      if (clients.size > CLIENTS_MAX) clients.delete(idlest)
    }
    return { answer: { throttleTimeMs: 0, errorCode } }
  },
})

function pushError(
  request: PushTelemetryRequest,
  { subscriptionId }: Subscription,
  client: TelemetryClient | undefined,
  { now, settings }: BrokerView,
): number {
  if (request.clientInstanceId === ZERO_UUID || client?.hasTerminated)
    return errorCodes.INVALID_REQUEST
  if (request.subscriptionId !== subscriptionId) return errorCodes.UNKNOWN_SUBSCRIPTION_ID
  if (!request.terminating && now < (client?.dueAt ?? now))
    return errorCodes.THROTTLING_QUOTA_EXCEEDED
  if (request.compressionType !== 0 && !CODECS.includes(request.compressionType))
    return errorCodes.UNSUPPORTED_COMPRESSION_TYPE
  return request.metrics.length > settings.number('telemetry.max.bytes')
    ? errorCodes.TELEMETRY_TOO_LARGE
    : errorCodes.NONE
}

function subscriptionOf(instanceId: Uuid, { image }: BrokerView, caller: Caller): Subscription {
  const attributes = new Map([
    ['client_instance_id', instanceId],
    ['client_id', caller.clientId ?? ''],
    ['client_source_address', caller.host],
  ])
  const matches = (condition: string): boolean => {
    const at = condition.indexOf('=')
    const value = attributes.get(condition.slice(0, at).trim())
    const matcher = topicMatcher(condition.slice(at + 1).trim())
    return value !== undefined && typeof matcher !== 'string' && matcher.among([value]).length > 0
  }
  const metrics = new Set<string>()
  let pushIntervalMs = INTERVAL_MS
  for (const [key, config] of image.configs) {
    if (!key.startsWith(`${ConfigResource.clientMetrics}:`)) continue
    if (!itemsOf(config.get('match')).every(matches)) continue
    for (const name of itemsOf(config.get('metrics'))) metrics.add(name)
    pushIntervalMs = Math.min(pushIntervalMs, Number(config.get('interval.ms') ?? INTERVAL_MS))
  }
  const requestedMetrics = metrics.has('*') ? ['*'] : [...metrics].sort()
  const bytes = new TextEncoder().encode(
    JSON.stringify([instanceId, pushIntervalMs, requestedMetrics]),
  )
  return { subscriptionId: crc32c(bytes, 0, bytes.length) | 0, pushIntervalMs, requestedMetrics }
}

function itemsOf(list: string | undefined): string[] {
  return (list ?? '')
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '')
}
