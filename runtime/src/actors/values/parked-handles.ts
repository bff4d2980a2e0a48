// A transferred `net.Server` accepts connections as soon as it is rebuilt, and would lose them while its message waits.
// So it stays in the queue of a MessagePort until the message is unpacked, and its connections in the kernel's backlog.
// Closing that port closes what it holds.
import {
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  type Transferable,
} from 'node:worker_threads'
import { ActorError } from '../../errors.ts'
import type { Parcel } from './format.ts'

type Handles = Pick<Parcel, 'handles' | 'transferred' | 'isParked'>

/** Among what Node can transfer, only a server listens. */
export function isServer(transferred: object): boolean {
  return 'listen' in transferred
}

/** Takes `transferred` from the sender, and returns the port in its place. */
export function park(handles: readonly unknown[], transferred: Transferable[]): Handles {
  const { port1, port2 } = new MessageChannel()
  try {
    port1.postMessage({ handles, transferred }, transferred)
  } finally {
    port1.close()
  }
  return { handles: [], transferred: [port2], isParked: true }
}

/** Rebuilds what `park` has taken. */
export function unpark(transferred: readonly object[]): Handles {
  const [port] = transferred as [MessagePort]
  const received = receiveMessageOnPort(port)
  port.close()
  if (received === undefined)
    throw new ActorError('ACTOR_NOT_ENCODABLE', 'The transferred server has not arrived.')
  return { ...received.message, isParked: false }
}
