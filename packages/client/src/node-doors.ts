// The client's doors in Node: TCP, and Node's clock and timers.

import { NodeRandom, NodeSockets, nodeClock, startTimer } from '@actorlog/io-node'
import { emitRedactedWarning } from '@actorlog/io-node/credentials'
import type { ClientDoors } from './doors.ts'

/** The default doors of a client. */
export function nodeDoors(): ClientDoors {
  return {
    clock: nodeClock,
    random: new NodeRandom(),
    sockets: new NodeSockets(),
    warn: (message, code = 'ACTORLOG_SETTING_WITHOUT_EFFECT') => {
      emitRedactedWarning(message, 'ActorlogWarning', code)
    },
    timer: (afterMs, due) => {
      if (afterMs <= 0) {
        const immediate = setImmediate(due)
        return () => clearImmediate(immediate)
      }
      return startTimer(afterMs, due)
    },
  }
}
