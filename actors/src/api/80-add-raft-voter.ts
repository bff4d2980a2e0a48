// AddRaftVoter: adds a controller to the voters (KIP-853). Version notes: v1 may be answered before the change is
// committed.
import { errorCodes } from '@actorlog/protocol'
import { addRaftVoterApi } from '@actorlog/protocol/client'
import { type ApiHandler, askOne, handler, roomAsk } from './api.ts'
import { votersAnswer } from './voter-answers.ts'

export const addRaftVoterHandler: ApiHandler = handler({
  api: addRaftVoterApi,
  scatter(request, view, { apiVersion }) {
    if (request.timeoutMs <= 0) return { answer: votersAnswer(errorCodes.REQUEST_TIMED_OUT) }
    // Version 0 is always answered after the commit.
    const body = apiVersion === 0 ? { ...request, ackWhenCommitted: true } : request
    const message = { type: 'changeVoters', request: { api: 'addRaftVoter', body } } as const
    return askOne(roomAsk(view.rooms.controller, message, request.timeoutMs), (reply) => {
      return { answer: votersAnswer(reply?.response.body.errorCode) }
    })
  },
})
