// The client of the control channel: sends commands to a cluster in another process.

import { Agent, request as httpRequest, type IncomingMessage } from 'node:http'
import type { ChaosVerb } from '@actorlog/http-api/verbs'
import { CommandError } from '../command-error.ts'
import { withCutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import type { ClusterStatus } from './cluster-status.ts'
import type { RunFile } from './run-file.ts'

const answerBytesMax = 4 * 1024 * 1024
const OTHER_PROGRAM = 'another program has its control port'

/** What it takes to reach a cluster's control channel. */
export interface ControlTarget extends Pick<RunFile, 'name' | 'control'> {
  readonly pid?: number
}

/** The cluster's current status. Each request ends after `timeoutMs`, or when `interrupted` aborts. */
export async function askStatus(
  file: ControlTarget,
  timeoutMs: number,
  interrupted?: AbortSignal,
): Promise<ClusterStatus> {
  return (await ask(
    file,
    { method: 'GET', path: '/v1/status' },
    timeoutMs,
    interrupted,
  )) as ClusterStatus
}

/** Asks the cluster to shut down. */
export async function askStop(
  file: RunFile,
  now: boolean,
  timeoutMs: number,
  interrupted?: AbortSignal,
): Promise<void> {
  await ask(file, { method: 'POST', path: '/v1/stop', body: { now } }, timeoutMs, interrupted)
}

/** Injects or heals faults. */
export async function askChaos(
  file: ControlTarget,
  verb: ChaosVerb,
  brokers: readonly number[],
  timeoutMs: number,
  interrupted?: AbortSignal,
): Promise<string | undefined> {
  const request = { method: 'POST', path: '/v1/chaos', body: { verb, brokers } }
  const { id } = Object(await ask(file, request, timeoutMs, interrupted))
  return typeof id === 'string' ? id : undefined
}

/** Calls any route. */
export function askRoute(
  file: ControlTarget,
  request: Request,
  timeoutMs: number,
  interrupted?: AbortSignal,
): Promise<unknown> {
  return ask(file, request, timeoutMs, interrupted)
}

interface Request {
  readonly method: string
  readonly path: string
  readonly body?: object
}

function ask(
  file: ControlTarget,
  request: Request,
  timeoutMs: number,
  interrupted: AbortSignal = new AbortController().signal,
): Promise<unknown> {
  return withCutoff({ interrupted }, timeoutMs, async (cutoff) => {
    const { status, body } = await exchange(file, request, cutoff.signal).catch(
      (cause: unknown) => {
        if (cutoff.isTimedOut) throw late(file, timeoutMs)
        if (cutoff.isReached)
          throw cutoff.error(`cluster "${file.name}" may still carry the request out`)
        throw silent(file, cause)
      },
    )
    return judged(status, body)
  })
}

/** Resolves when the response begins. */
export function send(
  { control }: ControlTarget,
  { method, path, body }: Request,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return new Promise<IncomingMessage>((resolve, reject) => {
    const headers = { authorization: `Bearer ${control.token}` }
    // The global agent may send requests through a proxy (NODE_USE_ENV_PROXY), which would see the token.
    const agent = new Agent()
    httpRequest(
      { host: '127.0.0.1', port: control.port, method, path, headers, signal, agent },
      resolve,
    )
      .on('error', reject)
      .end(body === undefined ? undefined : JSON.stringify(body))
  })
}

async function exchange(
  file: ControlTarget,
  request: Request,
  signal: AbortSignal,
): Promise<{ status: number; body: unknown }> {
  const response = await send(file, request, signal)
  let text = ''
  for await (const chunk of response.setEncoding('utf8')) {
    text += chunk
    if (text.length > answerBytesMax) throw new Error('the response is too large')
  }
  const status = response.statusCode ?? 0
  if (status === 401 || !text.startsWith('{')) throw new Error(OTHER_PROGRAM)
  return { status, body: JSON.parse(text) }
}

function judged(status: number, body: unknown): unknown {
  if (status === 200) return body
  const message = String((body as { error?: unknown }).error ?? `HTTP status ${status}`)
  const exitCode =
    status === 404 ? exitCodes.notFound : status === 400 ? exitCodes.usage : exitCodes.clusterError
  const { hint } = body as { hint?: unknown }
  const why = typeof hint === 'string' ? [hint] : []
  throw new CommandError(message, { code: 'REFUSED', exitCode, why })
}

/** The request may still be in progress. */
function late(file: ControlTarget, timeoutMs: number): CommandError {
  return new CommandError(
    `cluster "${file.name}"${pidOf(file)} did not finish within ${timeoutMs} ms`,
    {
      code: 'TIMED_OUT',
      exitCode: exitCodes.unreachable,
      tries: [`actorlog status --name ${file.name}`],
    },
  )
}

function pidOf({ pid }: ControlTarget): string {
  return pid === undefined ? '' : ` (pid ${pid})`
}

/** Whether the cause of a failed request shows that the cluster is not at its port. */
export function isAbsent(cause: unknown): boolean {
  if (!(cause instanceof Error)) return false
  return cause.message === OTHER_PROGRAM || ('code' in cause && cause.code === 'ECONNREFUSED')
}

/** The error for a cluster that cannot be reached. */
export function silent(file: ControlTarget, cause: unknown): CommandError {
  return new CommandError(`cluster "${file.name}"${pidOf(file)} does not respond`, {
    code: 'UNREACHABLE',
    exitCode: exitCodes.unreachable,
    why: [cause instanceof Error ? cause.message : String(cause)],
    cause,
  })
}
