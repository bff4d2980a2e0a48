// RemoveRaftVoter: removes a controller from the voters (KIP-853), possibly the leader itself.
import { removeRaftVoterApi } from '@actorlog/protocol/client'
import { type ApiHandler, askOne, handler, roomAsk } from './api.ts'
import { votersAnswer } from './voter-answers.ts'

export const removeRaftVoterHandler: ApiHandler = handler({
  api: removeRaftVoterApi,
  scatter(body, view) {
    const message = { type: 'changeVoters', request: { api: 'removeRaftVoter', body } } as const
    return askOne(roomAsk(view.rooms.controller, message), (reply) => {
      return { answer: votersAnswer(reply?.response.body.errorCode) }
    })
  },
})
