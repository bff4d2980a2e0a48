// The features that clients see with the Kafka version 3.9. The stored levels stay as they are, so that a data
// directory opens with and without the option. Brokers of Kafka 4 serve the protocols of Kafka 3 at any of those
// levels.
import { type MetadataImage, metadataVersionOf } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { updateFeaturesApi } from '@actorlog/protocol/client'
import type { Features } from '../18-api-versions.ts'
import { type ApiHandler, handler } from '../api.ts'

const METADATA_VERSION = 'metadata.version'
/** 3.9-IV0. */
const METADATA_VERSION_MAX = 21

export function kafka3Features(image: MetadataImage): Features {
  return {
    supported: [{ name: METADATA_VERSION, minVersion: 1, maxVersion: METADATA_VERSION_MAX }],
    finalized: [[METADATA_VERSION, Math.min(metadataVersionOf(image), METADATA_VERSION_MAX)]],
  }
}

/** Accepts only the levels that clients see already: any other would change a stored level that they cannot see. */
export const kafka3UpdateFeaturesHandler: ApiHandler = handler({
  api: updateFeaturesApi,
  scatter({ featureUpdates }, { image }) {
    const levels = new Map(kafka3Features(image).finalized)
    const results = featureUpdates.map(({ feature, maxVersionLevel }) =>
      maxVersionLevel === (levels.get(feature) ?? 0)
        ? { feature, errorCode: errorCodes.NONE, errorMessage: null }
        : {
            feature,
            errorCode: errorCodes.INVALID_UPDATE_VERSION,
            errorMessage: 'Features cannot change while the cluster runs with --kafka-version 3.9.',
          },
    )
    return { answer: { throttleTimeMs: 0, errorCode: errorCodes.NONE, errorMessage: '', results } }
  },
})
