// ApiVersions: what this listener serves. Version notes: v3 flexible body, client software name and version;
// v4 features whose minimum is 0; v5 the cluster and node that the client expects (KIP-1242). A version we do not know
// is answered by the connection, in v0 (KIP-511).
import { type SupportedFeature, supportedFeatures } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import {
  type ApiVersionsRequest,
  type ApiVersionsResponseInput,
  apiVersionsApi,
} from '@actorlog/protocol/client'
import type { BrokerView } from '../view/broker-view.ts'
import { type ApiHandler, handler } from './api.ts'

/** Kafka's rule for names and versions of client software. */
const SOFTWARE = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/
/** The first version that says what the client is. */
const SOFTWARE_FROM = 3
/** Older Java clients refuse a feature whose minimum is 0. */
const ZERO_MINIMUM_FROM = 4

/** The features that clients are told of. */
export interface Features {
  readonly supported: readonly SupportedFeature[]
  readonly finalized: readonly (readonly [name: string, level: number])[]
}

/** The handler describes the very table that lists it, so it gets a function to read that table. */
export function apiVersionsHandler(
  table: () => readonly ApiHandler[],
  featuresOf: (view: BrokerView) => Features = storedFeatures,
): ApiHandler {
  return handler({
    api: apiVersionsApi,
    scatter(request, view, { apiVersion }) {
      if (!isValidApiVersions(request, apiVersion)) {
        return { answer: { errorCode: errorCodes.INVALID_REQUEST, apiKeys: [] } }
      }
      const { clusterId, nodeId } = request
      if (clusterId !== null && (clusterId !== view.clusterId || nodeId !== view.brokerId)) {
        return { answer: { errorCode: errorCodes.REBOOTSTRAP_REQUIRED, apiKeys: [] } }
      }
      return { answer: apiVersionsAnswer(table(), featuresOf(view), view, apiVersion) }
    },
  })
}

/** Whether the client names its software as Kafka requires, and either both a cluster and a node or neither. */
export function isValidApiVersions(
  { clientSoftwareName, clientSoftwareVersion, clusterId, nodeId }: ApiVersionsRequest,
  apiVersion: number,
): boolean {
  if ((clusterId === null) !== (nodeId === -1)) return false
  if (apiVersion < SOFTWARE_FROM) return true
  return SOFTWARE.test(clientSoftwareName) && SOFTWARE.test(clientSoftwareVersion)
}

function storedFeatures({ image: { features }, kafkaVersion }: BrokerView): Features {
  return {
    supported: supportedFeatures(kafkaVersion, features),
    finalized: [...features].filter(([, level]) => level > 0),
  }
}

/** What is served, and the features the cluster has agreed on. */
function apiVersionsAnswer(
  handlers: readonly ApiHandler[],
  { supported, finalized }: Features,
  { image }: BrokerView,
  apiVersion: number,
): ApiVersionsResponseInput {
  return {
    errorCode: errorCodes.NONE,
    throttleTimeMs: 0,
    apiKeys: handlers.map(({ api, versions, advertisedFrom }) => ({
      apiKey: api.key,
      minVersion: advertisedFrom ?? versions[0],
      maxVersion: versions[1],
    })),
    supportedFeatures: supported.filter(
      ({ minVersion }) => minVersion > 0 || apiVersion >= ZERO_MINIMUM_FROM,
    ),
    // The offset of the last metadata record they are based on.
    finalizedFeaturesEpoch: image.endOffset - 1,
    finalizedFeatures: finalized.map(([name, level]) => ({
      name,
      maxVersionLevel: level,
      minVersionLevel: level,
    })),
  }
}

/** The answer to an unsupported version: only this API's own range, in a form that every client can read. */
export function unsupportedApiVersions(
  versions: readonly [number, number],
): ApiVersionsResponseInput {
  const [minVersion, maxVersion] = versions
  return {
    errorCode: errorCodes.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: apiVersionsApi.key, minVersion, maxVersion }],
  }
}
