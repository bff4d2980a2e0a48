// Reads a worker thread whose event loop is blocked. Node's inspector runs an expression between two steps of any
// JavaScript, and opens no port for that.

import type { Session } from 'node:inspector'
import { messageOf } from '@actorlog/io-node/errors'
import type { ActorDoors } from '../../../actor-doors.ts'
import { settlesWithin } from '../../scheduling/time-limit.ts'
import { type Answers, READ, type Reading } from '../../view/thread-reader.ts'

/** What a thread has answered, or why it has not. */
export type Outcome<Answer> =
  | { readonly answer: Answer; readonly whyUnread?: undefined }
  | { readonly answer?: undefined; readonly whyUnread: string }

/** There is no inspector in a build without one, under the permission model, or in a system that a worker started. */
export async function interrupt<Given extends Reading>(
  doors: ActorDoors,
  threadId: number,
  reading: Given,
  timeoutMs: number,
): Promise<Outcome<Answers[Given['part']]>> {
  let session: Session | undefined
  try {
    session = new (await import('node:inspector')).Session()
    session.connect()
    const answer = evaluate(session, threadId, reading)
    if (await settlesWithin(doors, timeoutMs, answer)) return { answer: await answer }
    return { whyUnread: `It has not answered for ${timeoutMs} ms. It may be in native code.` }
  } catch (error) {
    return { whyUnread: `Node's inspector is not available: ${messageOf(error)}` }
  } finally {
    session?.disconnect()
  }
}

function evaluate<Given extends Reading>(
  session: Session,
  threadId: number,
  reading: Given,
): Promise<Answers[Given['part']]> {
  // The inspector has its own numbers for workers. So each gets the expression, and the others return nothing.
  const expression = `globalThis[Symbol.for('${READ}')]?.(${threadId}, ${JSON.stringify(reading)})`
  const params = { expression, returnByValue: true, silent: true }
  const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params })
  return new Promise((resolve, reject) => {
    session.on('NodeWorker.attachedToWorker', ({ params: { sessionId } }) =>
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message }),
    )
    session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
      const answer = JSON.parse(params.message).result?.result?.value
      if (answer !== undefined) resolve(answer)
    })
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false }, (error) => {
      if (error !== null) reject(error)
    })
  })
}
