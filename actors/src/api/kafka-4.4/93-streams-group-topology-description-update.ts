// StreamsGroupTopologyDescriptionUpdate: a member of a streams group sends the description of its topology. Kafka
// stores it only through a plug-in, and no Java class can be loaded here. So heartbeats never ask for one, and the
// answer is that of a broker without a plug-in.
import { errorCodes } from '@actorlog/protocol'
import { streamsGroupTopologyDescriptionUpdateApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from '../api.ts'
import { disabledProtocol } from '../group-protocols.ts'

const NO_PLUGIN = {
  errorCode: errorCodes.UNSUPPORTED_VERSION,
  errorMessage: 'The broker has no streams group topology description plugin configured.',
}

export const streamsGroupTopologyDescriptionUpdateHandler: ApiHandler = handler({
  api: streamsGroupTopologyDescriptionUpdateApi,
  scatter: (_request, view) => ({
    answer: { throttleTimeMs: 0, ...(disabledProtocol(view, 'streams') ?? NO_PLUGIN) },
  }),
})
