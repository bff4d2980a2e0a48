// UpdateFeatures: the cluster's feature levels, decided by the controller. Version notes: v1 upgrade types, validation
// only; v2 no results by feature, since either all are changed or none.
import { errorCodes } from '@actorlog/protocol'
import { updateFeaturesApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askController } from './controller-ask.ts'

export const updateFeaturesHandler: ApiHandler = handler({
  api: updateFeaturesApi,
  scatter(request, view) {
    // Version 0 has a flag for downgrades, which Kafka's controllers ignore.
    const updates = request.featureUpdates.map((one) => ({ ...one, allowDowngrade: false }))
    return askController(view, {
      api: 'updateFeatures',
      body: { ...request, featureUpdates: updates },
      decided(body) {
        const { errorCode } = body
        if (errorCode !== errorCodes.NONE) return body
        const results = updates.map(({ feature }) => ({ feature, errorCode, errorMessage: null }))
        return { ...body, results }
      },
      undecided: (reason) => ({ throttleTimeMs: 0, ...reason, results: [] }),
    })
  },
})
