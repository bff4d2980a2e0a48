// Sends the requests of the `http` workloads, each on a connection of its own: one that is kept alive could not tell
// an application that is down from one that died with the request.

import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { request as httpRequest } from 'node:http'
import { connect, createServer } from 'node:net'
import { type Plan, PORT_PLACEHOLDER } from '@actorlog/chaos/plan'
import { ScenarioError } from '@actorlog/chaos/scenario'
import {
  type HttpDoor,
  type HttpOutcome,
  type HttpRequest,
  httpWorkloadsOf,
} from '@actorlog/chaos-run'

/** Of a response with an error, so much is shown. */
const BODY_CHARACTERS_MAX = 200
/** On this machine a connection is accepted or refused at once. */
const PROBE_MS = 2_000

/** Throws a ScenarioError if another program has the application's address: its responses would count. */
export async function httpClient(plan: Plan, signal: AbortSignal): Promise<HttpDoor> {
  let ports: readonly number[] = []
  for (const [at, workload] of plan.workloads.entries()) {
    for (const { url } of httpWorkloadsOf({ workloads: [workload] })) {
      if (url.includes(PORT_PLACEHOLDER))
        ports = await freePorts(plan.applications?.[0]?.instances ?? plan.instances ?? 1)
      else if (await isListening(new URL(url)))
        throw new ScenarioError(
          `workloads[${at}].params.url`,
          `${new URL(url).host} is in use before the application has started; stop that program, or use ${PORT_PLACEHOLDER}`,
        )
    }
  }
  return {
    portOf: (slot) => ports[slot],
    uuid: randomUUID,
    timestamp: Date.now,
    send: (request) => send(request, signal),
  }
}

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const ports = servers.map((server) => server.address())
  await Promise.all(servers.map((server) => once(server.close(), 'close')))
  return ports.flatMap((address) => (typeof address === 'object' && address ? address.port : []))
}

async function isListening({ hostname, port }: URL): Promise<boolean> {
  const probe = connect({ host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 80) })
  try {
    await once(probe, 'connect', { signal: AbortSignal.timeout(PROBE_MS) })
    return true
  } catch {
    return false
  } finally {
    probe.destroy()
  }
}

function send(
  { method, url, headers, body, timeoutMs }: HttpRequest,
  signal: AbortSignal,
): Promise<HttpOutcome> {
  return new Promise((resolve) => {
    let [isConnected, text] = [false, '']
    let status: number | undefined
    let why = 'the connection was closed'
    const length = body === undefined ? {} : { 'content-length': Buffer.byteLength(body) }
    const options = { method, headers: { ...headers, ...length }, agent: false, signal }
    const request = httpRequest(url, options)
    const timer = setTimeout(() => request.destroy(new Error('it timed out')), timeoutMs)
    request.on('socket', (socket) => socket.once('connect', () => (isConnected = true)))
    request.on('error', (error: NodeJS.ErrnoException) => (why = error.code ?? error.message))
    request.on('response', (response) => {
      // The status is the promise to the caller, whatever becomes of the body.
      status = response.statusCode
      response.setEncoding('utf8').on('error', () => {})
      response.on('data', (chunk: string) => (text = (text + chunk).slice(0, BODY_CHARACTERS_MAX)))
    })
    request.on('close', () => {
      clearTimeout(timer)
      if (status === undefined) resolve({ type: isConnected ? 'unanswered' : 'refused', why })
      else resolve({ type: 'response', status, body: text.replace(/\s+/g, ' ').trim() })
    })
    request.end(body)
  })
}
