// A service whose metrics Prometheus scrapes. It ends once its page has those of the workers.
//   OTEL_METRICS_EXPORTER=prometheus node --import ./sdk.cjs scraped.mjs HOST:PORT
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { cart } from './cart.mjs'

const cluster = await Cluster.connect(process.argv[2])
const system = await System.start({ workers: 2, cluster, blockedTimeout: '2m' })
await system.run(cart)
for (const id of ['a', 'b', 'c']) await system.entity(cart, id).ask.add()

const url = `http://127.0.0.1:${process.env.OTEL_EXPORTER_PROMETHEUS_PORT}/metrics`
const expected = [
  /^messaging_client_consumed_messages_total\{(?=.*thread_id)(?=.*"cart.add").*\} 3$/m,
  /^messaging_process_duration_count\{(?=.*thread_id)(?=.*"cart.add").*\} 3$/m,
  /^actorlog_consumer_lag\{(?=.*thread_id)(?=.*"entity.cart").*\} 0$/m,
]
// The timeout of `run` ends this loop if they never come.
for (let page = ''; !expected.every((it) => it.test(page));) page = await (await fetch(url)).text()
await system.close()
await cluster.close()
