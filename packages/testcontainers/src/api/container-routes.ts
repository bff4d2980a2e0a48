// The routes that create containers, change their state, and show them and their logs.
import type { LogEntry } from '../containers/log.ts'
import { Refusal } from '../decisions/errors.ts'
import { type Action, actionOfSignal } from '../decisions/life-cycle.ts'
import { containerSpec } from '../decisions/requests.ts'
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
    return [201, { Id: engine.createContainer(spec, query.get('name') ?? '').id, Warnings: [] }]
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
  'POST /containers/*/stop': (exchange) => perform(exchange, 'stop'),
  'POST /containers/*/restart': (exchange) => perform(exchange, 'restart'),
  'POST /containers/*/pause': (exchange) => perform(exchange, 'pause'),
  'POST /containers/*/unpause': (exchange) => perform(exchange, 'unpause'),
  'POST /containers/*/kill': (exchange) =>
    perform(exchange, actionOfSignal(exchange.query.get('signal') || 'KILL')),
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

async function perform({ engine, key, query, signal }: Exchange, action: Action): Promise<Reply> {
  const container = engine.container(key)
  const named = query.get('signal')
  const isStop = action === 'stop' || action === 'restart'
  if (isStop && named && actionOfSignal(named) !== 'terminate')
    throw new Refusal(`a ${action} with the signal ${named}`, 'kill the container')
  const hasChanged = await container.perform(
    isStop && query.get('t') === '0' ? `force-${action}` : action,
  )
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
