// Reads a worker thread whose event loop is blocked. Node's inspector runs an expression between two steps of any
// JavaScript, and opens no port for that.
import type { Session } from 'node:inspector'
import { settlesWithin } from '../../scheduling/time-limit.ts'
import { type Answers, READ, type Reading } from '../../view/thread-reader.ts'

/**
 * Undefined if the thread stays in native code for `timeoutMs`, or if there is no inspector for it: in a build without
 * one, under the permission model, or in a system that a worker thread has started.
 */
export async function interrupt<Given extends Reading>(
  threadId: number,
  reading: Given,
  timeoutMs: number,
): Promise<Answers[Given['part']] | undefined> {
  const session = await connect()
  if (session === undefined) return undefined
  let answer: Answers[Given['part']] | undefined
  // The inspector has its own numbers for workers. So each gets the expression, and the others return nothing.
  const expression = `globalThis[Symbol.for('${READ}')]?.(${threadId}, ${JSON.stringify(reading)})`
  const params = { expression, returnByValue: true, silent: true }
  const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params })
  const answered = new Promise<void>((resolve) => {
    session.on('NodeWorker.attachedToWorker', ({ params: { sessionId } }) =>
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message }),
    )
    session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
      answer ??= JSON.parse(params.message).result?.result?.value
      if (answer !== undefined) resolve()
    })
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false }, (error) => {
      if (error !== null) resolve()
    })
  })
  await settlesWithin(timeoutMs, answered)
  session.disconnect()
  return answer
}

async function connect(): Promise<Session | undefined> {
  try {
    const session = new (await import('node:inspector')).Session()
    session.connect()
    return session
  } catch {
    return undefined
  }
}
