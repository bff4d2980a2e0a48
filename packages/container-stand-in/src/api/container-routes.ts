// The routes that create containers, change their state, and show them and their logs.
import type { LogEntry } from '../containers/log.ts'
import { EngineError } from '../decisions/errors.ts'
import type { Action } from '../decisions/life-cycle.ts'
import { containerSpec } from '../decisions/requests.ts'
import { effectOfSignal } from '../decisions/signals.ts'
import { inspection, summary } from './container-json.ts'
import {
  type Exchange,
  filtered,
  hasFilter,
  isOn,
  jsonOf,
  openStream,
  type Reply,
  type Routes,
} from './exchange.ts'

export const CONTAINER_ROUTES: Routes = {
  async 'POST /containers/create'(exchange) {
    const { engine, query } = exchange
    const spec = containerSpec(await jsonOf(exchange), engine.declared)
    const name = query.get('name') ?? ''
    await engine.freeName(name)
    return [201, { Id: engine.createContainer(spec, name).id, Warnings: [] }]
  },
  'GET /containers/json'(exchange) {
    const limit = Number(exchange.query.get('limit'))
    const newestFirst = filtered(exchange, exchange.engine.containers).reverse()
    const shown =
      limit > 0
        ? newestFirst.slice(0, limit)
        : newestFirst.filter(
            (it) => it.isUp || isOn(exchange, 'all') || hasFilter(exchange, 'status'),
          )
    return [200, shown.map(summary)]
  },
  'GET /containers/*/json': ({ engine, key }) => [200, inspection(engine.container(key))],
  'GET /containers/*/logs': logs,
  'POST /containers/*/start': (exchange) => perform(exchange, 'start'),
  'POST /containers/*/stop': (exchange) => stop(exchange, 'stop'),
  'POST /containers/*/restart': (exchange) => stop(exchange, 'restart'),
  'POST /containers/*/pause': (exchange) => perform(exchange, 'pause'),
  'POST /containers/*/unpause': (exchange) => perform(exchange, 'unpause'),
  async 'POST /containers/*/kill'({ engine, key, query }) {
    const { action, exitCode } = effectOfSignal(query.get('signal') || 'KILL')
    await engine.container(key).perform(action, exitCode)
    return [204]
  },
  'DELETE /containers/*': (exchange) =>
    perform(exchange, isOn(exchange, 'force') ? 'force-remove' : 'remove'),
  async 'POST /containers/*/wait'({ engine, key, query, response, signal }) {
    const container = engine.container(key)
    const { finishedAt } = container
    const condition = query.get('condition') || 'not-running'
    const isOver = (): boolean =>
      container.status === 'removing' ||
      (condition === 'not-running' && !container.isUp) ||
      (condition !== 'removed' && container.finishedAt !== finishedAt)
    // Go's client starts the container only once it has the headers.
    response.setHeader('Content-Type', 'application/json').flushHeaders()
    await engine.changes.until(() => isOver() || undefined, signal)
    response.write(JSON.stringify({ StatusCode: container.exitCode }))
    return undefined
  },
}

async function stop(exchange: Exchange, asked: 'stop' | 'restart'): Promise<Reply> {
  const { engine, key, query } = exchange
  const container = engine.container(key)
  const { spec, finishedAt } = container
  const { action, exitCode } = effectOfSignal(query.get('signal') || spec.stopSignal, true)
  const seconds = Number(query.get('t') || spec.stopSeconds)
  if (!Number.isInteger(seconds))
    throw new EngineError(400, 'invalid request: t is no whole number')
  if (action === 'terminate' && seconds !== 0) return await perform(exchange, asked, exitCode)
  if (action === 'signal' && container.isUp) {
    // Other requests have their turns meanwhile. The deadline holds even if its client has gone.
    const hasEnded = await engine.changes.until(
      () => container.finishedAt !== finishedAt || undefined,
      new AbortController().signal,
      seconds < 0 ? Number.POSITIVE_INFINITY : seconds * 1000,
    )
    if (hasEnded && asked === 'stop') return [204]
  }
  return await perform(exchange, `force-${asked}`)
}

async function perform(
  { engine, key, signal }: Exchange,
  action: Action,
  stopCode?: number,
): Promise<Reply> {
  const container = engine.container(key)
  const hasChanged = await container.perform(action, stopCode)
  if (container.service.isLaunched) await container.awaitReady(signal)
  return [hasChanged ? 204 : 304]
}

async function logs(exchange: Exchange): Promise<undefined> {
  const { engine, key, query, response, signal } = exchange
  const container = engine.container(key)
  const { log, finishedAt } = container
  const sinceMs = Number(query.get('since')) * 1000
  const untilMs = Number(query.get('until')) * 1000 || Number.POSITIVE_INFINITY
  const output = openStream(exchange, container.spec.hasTty)
  const send = ({ stream, data, at }: LogEntry): void => {
    if (at < sinceMs || at > untilMs || !isOn(exchange, stream === 1 ? 'stdout' : 'stderr')) return
    try {
      output(stream, isOn(exchange, 'timestamps') ? `${new Date(at).toISOString()} ${data}` : data)
    } catch (error) {
      container.fail(error)
      response.destroy()
    }
  }
  const tail = Number(query.get('tail') || 'all')
  for (const entry of log.entries.slice(tail >= 0 ? Math.max(0, log.entries.length - tail) : 0))
    send(entry)
  if (!isOn(exchange, 'follow') || !container.isUp) return
  log.followers.add(send)
  await engine.changes
    .until(() => container.finishedAt !== finishedAt || undefined, signal)
    .finally(() => log.followers.delete(send))
}
