// Runs the two services, and judges what their exporters send to it: prints `ok NAME` or `FAILED NAME` for each check.
//   node checks.mjs HOST:PORT
import assert from 'node:assert/strict'
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const spans = []
const points = []
const collector = createServer(async (request, response) => {
  // A service may end in the middle of an export.
  const { resourceSpans = [], resourceMetrics = [] } = await json(request).catch(() => ({}))
  for (const { scope, spans: its } of resourceSpans.flatMap((it) => it.scopeSpans))
    spans.push(...its.map((span) => ({ ...span, scope: scope.name.replace(/.*-/, '') })))
  for (const { scope, metrics } of resourceMetrics.flatMap((it) => it.scopeMetrics))
    for (const { name, sum, gauge, histogram } of scope.name === 'actorlog' ? metrics : [])
      points.push(...(sum ?? gauge ?? histogram).dataPoints.map((point) => ({ name, ...point })))
  response.end('{}')
  collector.emit('export')
})
await once(collector.listen(0, '127.0.0.1'), 'listening')

const env = {
  PATH: process.env.PATH,
  KAFKA_BROKERS: process.argv[2],
  KAFKAJS_NO_PARTITIONER_WARNING: '1',
  OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${collector.address().port}`,
  OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
  OTEL_METRICS_EXPORTER: 'otlp',
  OTEL_LOGS_EXPORTER: 'none',
  OTEL_METRIC_EXPORT_INTERVAL: '1000',
  OTEL_METRIC_EXPORT_TIMEOUT: '1000',
  OTEL_BSP_SCHEDULE_DELAY: '100',
  OTEL_EXPORTER_OTLP_TIMEOUT: '60000',
}
const shop = fork('shop.mjs', { env: { ...env, NODE_OPTIONS: '--import ./sdk.cjs' } })
const mailer = fork('mailer.cjs', { env })
process.once('exit', () => [shop, mailer].map((child) => child.kill()))
// A service has failed, or the time is up.
process.once('SIGTERM', () => report(1))
for (const child of [shop, mailer]) child.once('exit', (code) => code === 0 || report(1))

const checks = new Map()

function check(name, act) {
  checks.set(name, () => {
    try {
      act()
    } catch (error) {
      return error
    }
  })
}

function report(status) {
  for (const [name, errorOf] of checks) {
    const error = errorOf()
    console.log(error ? `FAILED  ${name}\n${error.stack}` : `ok      ${name}`)
  }
  process.exit(status)
}

/** A span and all below it, as indented lines. */
function treeOf(span, indent = '') {
  const children = spans.filter((it) => it.parentSpanId === span.spanId)
  children.sort((a, b) => a.name.localeCompare(b.name))
  const below = children.flatMap((child) => treeOf(child, `${indent} `))
  return [`${indent}${span.name} (${span.scope})`, ...below]
}

check('one trace runs through both services, and nothing else makes a span', () => {
  assert.deepEqual(
    spans.filter((it) => !it.parentSpanId).flatMap((root) => treeOf(root)),
    [
      'POST (http)',
      ' send orders (actorlog)',
      '  process orders (actorlog)',
      '   ask cart.add (actorlog)',
      '    process cart.add (actorlog)',
      '     timer cart.expire (actorlog)',
      '      send expired (actorlog)',
      '       process expired (kafkajs)',
      '        send mails (kafkajs)',
      '         process mails (actorlog)',
      '   own work (shop)',
    ],
  )
  assert.equal(spans.length, 11)
  assert.equal(new Set(spans.map((it) => it.traceId)).size, 1)
})

check('the metrics of the main thread and of the worker arrive', () => {
  const of = (name, group) =>
    points.findLast(
      (it) => it.name === name && it.attributes.some(({ value }) => value.stringValue === group),
    )
  const lags = points.filter((it) => it.name === 'actorlog.consumer.lag' && it.asDouble === 0)
  assert.match(JSON.stringify(lags), /"shop"/)
  assert.match(JSON.stringify(lags), /"entity.cart"/)
  assert.equal(of('messaging.client.consumed.messages', 'post').asDouble, 1)
  assert.equal(of('messaging.process.duration', 'cart.add').count, 1)
  assert.ok(of('messaging.client.operation.duration', 'entity.cart').count > 0)
  assert.ok(points.every((it) => it.asDouble !== null))
  assert.doesNotMatch(JSON.stringify(points), /cart-1/)
})

const [port] = await once(shop, 'message')
await fetch(`http://127.0.0.1:${port}`, { method: 'POST' })
while ([...checks.values()].some((errorOf) => errorOf())) await once(collector, 'export')
// Whatever the end adds must not change the verdict.
for (const child of [shop, mailer]) child.send('stop')
await Promise.all([once(shop, 'exit'), once(mailer, 'exit')])
report(0)
