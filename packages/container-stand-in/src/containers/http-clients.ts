// `curl` and `wget`, as health checks call them. They look up no name, and reach only the containers of their network.
import { type IncomingMessage, request } from 'node:http'
import { type CommandOptions, commandOptions } from '../decisions/command-options.ts'
import { LimitError, Refusal } from '../decisions/errors.ts'
import { OUTPUT_BYTES_MAX } from '../decisions/limits.ts'
import { durationMs } from '../shell/builtins.ts'
import { childOf, type Process, pathIn } from '../shell/process.ts'
import type { Container } from './container.ts'

/** No service here redirects or has HTTPS, and a connection opens at once, so some of these change nothing. */
const CURL_OPTIONS = `fail,f fail-with-body silent,s show-error,S head,I output,o= write-out,w= header,H= request,X=
  max-time,m= connect-timeout= location,L insecure,k ipv4,4 no-progress-meter`
const WGET_OPTIONS =
  'quiet,q no-verbose spider output-document,O= header= timeout,T= tries,t= no-check-certificate'
const FROM_TEST = "send the request from the test, or use the library's wait strategy for HTTP"
const CURL_CODES = {
  'unknown host': 6,
  'connection refused': 7,
  'timed out': 28,
  'empty reply': 52,
}

type Answer =
  | { readonly status: number; readonly head: string; readonly body: Buffer }
  | keyof typeof CURL_CODES

interface Asked {
  readonly program: string
  readonly options: CommandOptions
  readonly method: string
  readonly seconds: string | undefined
}

export async function curl(
  container: Container,
  args: readonly string[],
  process: Process,
): Promise<number> {
  const options = commandOptions('curl', args, CURL_OPTIONS)
  const { has, last } = options
  const method = last('request') ?? (has('head') ? 'HEAD' : 'GET')
  if (method !== 'GET' && method !== 'HEAD') throw new Refusal(`curl -X ${method}`, FROM_TEST)
  const report = (last('write-out') ?? '')
    .replaceAll('\\n', '\n')
    .split(/%\{(?:http|response)_code\}/)
  if (report.some((it) => /%\{|^@/.test(it)))
    throw new Refusal('curl -w, other than with %{http_code}', FROM_TEST)
  const answer = await ask(
    container,
    { program: 'curl', options, method, seconds: last('max-time') },
    process,
  )
  const end = (status: number, code: number, why: string): number => {
    if (code !== 0 && (!has('silent') || has('show-error')))
      process.stderr(`curl: (${code}) ${why}\n`)
    process.stdout(report.join(String(status).padStart(3, '0')))
    return code
  }
  if (typeof answer === 'string') return end(0, CURL_CODES[answer], answer)
  const { status, head, body } = answer
  if (status < 400 || !has('fail')) save(last('output') ?? '-', has('head') ? head : body, process)
  return end(
    status,
    status >= 400 && (has('fail') || has('fail-with-body')) ? 22 : 0,
    `status ${status}`,
  )
}

export async function wget(
  container: Container,
  args: readonly string[],
  process: Process,
): Promise<number> {
  const options = commandOptions(
    'wget',
    args.filter((it) => it !== '-nv'),
    WGET_OPTIONS,
  )
  const { has, last, operands } = options
  const answer = await ask(
    container,
    { program: 'wget', options, method: 'GET', seconds: last('timeout') },
    process,
  )
  const fail = (code: number, why: string): number => {
    if (!has('quiet')) process.stderr(`wget: ${why}\n`)
    return code
  }
  if (typeof answer === 'string') return fail(4, answer)
  if (answer.status >= 400) return fail(8, `status ${answer.status}`)
  const name = urlOf('wget', operands).pathname.split('/').at(-1) || 'index.html'
  if (!has('spider')) save(last('output-document') ?? name, answer.body, process)
  return 0
}

function save(file: string, data: string | Buffer, process: Process): void {
  if (file === '-' || file === '/dev/stdout') process.stdout(data)
  else if (file !== '/dev/null') process.machine.write(pathIn(process, file), data, 'replace')
}

function urlOf(program: string, [written = '', ...others]: readonly string[]): URL {
  const whole = written.includes('://') ? written : `http://${written}`
  const url = URL.canParse(whole) ? new URL(whole) : undefined
  if (url?.protocol === 'http:' && url.username === '' && others.length === 0) return url
  throw new Refusal(`${program}, other than with one http:// address without a user`, FROM_TEST)
}

async function ask(
  from: Container,
  { program, options, method, seconds = '0' }: Asked,
  process: Process,
): Promise<Answer> {
  const url = urlOf(program, options.operands)
  const ms = durationMs(seconds) || Number.POSITIVE_INFINITY
  const found = from.engine.resolve(from, url.hostname, Number(url.port || 80))
  if (found === undefined || found.container.namesFor(from).length === 0) {
    // A start script goes on without its download, also under `set -e`.
    if (process.skip && !process.isPolling && !from.service.isLaunched)
      throw new Refusal(`${program} to ${url.host}, which is no running container of its network`)
    from.warn(`${program} reaches only the running containers of its network, and not ${url.host}`)
    return 'unknown host'
  }
  const port = found.container.service.ports.get(found.port)
  if (port === undefined) {
    found.container.reportUnserved(found.port)
    return 'connection refused'
  }
  const headers = Object.fromEntries(options.all('header').map((it) => it.split(/:\s*(.*)/s, 2)))
  const child = childOf(process.signal)
  const { signal } = child
  const end = (): void => child.abort()
  const sent = request({
    host: '127.0.0.1',
    port,
    path: url.pathname + url.search,
    method,
    headers,
    signal,
    agent: false,
  })
  process.machine.sleep(ms, signal, false).then(end, end)
  try {
    return await answerOf(
      await new Promise((resolve, reject) =>
        sent.on('response', resolve).on('error', reject).end(),
      ),
    )
  } catch (error) {
    process.signal.throwIfAborted()
    if (error instanceof LimitError) throw error
    return signal.aborted ? 'timed out' : 'empty reply'
  } finally {
    end()
  }
}

async function answerOf(response: IncomingMessage): Promise<Answer> {
  const { statusCode: status = 0, statusMessage, rawHeaders } = response
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of response) {
    bytes += chunk.length
    if (bytes > OUTPUT_BYTES_MAX) throw new LimitError(OUTPUT_BYTES_MAX, 'bytes in a response')
    chunks.push(chunk)
  }
  const lines = rawHeaders.map((it, at) => it + (at % 2 === 0 ? ': ' : '\r\n')).join('')
  return {
    status,
    head: `HTTP/1.1 ${status} ${statusMessage}\r\n${lines}\r\n`,
    body: Buffer.concat(chunks),
  }
}
