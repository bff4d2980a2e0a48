// Admin calls for feature levels, which switch protocols on for a whole cluster (KIP-584).

import { errorCodes } from '@actorlog/protocol'
import {
  type ApiVersionsResponse,
  apiVersionsApi,
  updateFeaturesApi,
} from '@actorlog/protocol/client'
import { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import { retrying } from '../retry.ts'
import { clientSoftware } from '../wire/handshake.ts'
import { expectNone, refused } from '../wire/refused.ts'
import type { FeatureDescription } from './admin.ts'
import type { Calls } from './calls.ts'

const upgrade = 1
const levelMax = 32_767
/** How long to wait for every broker to learn of a change; one that is slower learns of it later. */
const spreadMs = 5000

const softwareFor = (version: number): object => (version >= 3 ? clientSoftware : {})

/** Sorted by name. */
export async function describeFeatures(calls: Calls): Promise<FeatureDescription[]> {
  await calls.refresh()
  const response = await calls.any(apiVersionsApi, softwareFor, ({ errorCode }) =>
    expectNone(errorCode, {}),
  )
  return response.supportedFeatures
    .map(({ name, minVersion, maxVersion }) => {
      return { name, level: levelOf(response, name), minLevel: minVersion, maxLevel: maxVersion }
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Raises the levels of features, and waits briefly until the brokers serve them. */
export async function upgradeFeatures(
  calls: Calls,
  levels: Readonly<Record<string, number>>,
  validateOnly: boolean,
): Promise<void> {
  const wanted = Object.entries(levels)
  for (const [name, level] of wanted) {
    if (Number.isInteger(level) && level >= 0 && level <= levelMax) continue
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      `the level of ${name} must be from 0 to ${levelMax}, not ${level}`,
    )
  }
  if (wanted.length === 0) return
  await calls.refresh()
  const response = await calls.controller(
    updateFeaturesApi,
    (version) => {
      // Version 0 would make the change.
      if (validateOnly && version === 0) throw refused(errorCodes.UNSUPPORTED_VERSION, {})
      return {
        featureUpdates: wanted.map(([feature, maxVersionLevel]) => {
          return { feature, maxVersionLevel, ...(version >= 1 ? { upgradeType: upgrade } : {}) }
        }),
        ...(version >= 1 ? { validateOnly } : {}),
      }
    },
    (it) => [it],
  )
  for (const { errorCode, errorMessage } of [response, ...response.results]) {
    expectNone(errorCode, {}, errorMessage)
  }
  if (validateOnly) return
  const { cluster } = calls
  const soon = new Deadline(cluster.doors, {}, Math.min(spreadMs, calls.deadline.remainingMs))
  const learned = cluster.view.brokers.map(({ id }) =>
    retrying(soon, cluster, async () => {
      const known = await cluster.link(id)?.call(apiVersionsApi, softwareFor)
      if (known === undefined || wanted.every(([name, level]) => levelOf(known, name) >= level))
        return
      throw new ActorlogError('TIMED_OUT', `broker ${id} has the old levels`, { retriable: true })
    }),
  )
  await Promise.allSettled(learned)
}

function levelOf({ finalizedFeatures }: ApiVersionsResponse, name: string): number {
  return finalizedFeatures.find((feature) => feature.name === name)?.maxVersionLevel ?? 0
}
