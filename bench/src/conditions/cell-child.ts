// The process of one cell. It sends its result to its parent, which then ends it.
import process from 'node:process'
import type { CellOrder, CellResult } from './cell.ts'
import { fillPool } from './full-pool.ts'
import { startLiveCluster } from './live-cluster.ts'
import type { Stage } from './load.ts'
import { LOADS } from './loads.ts'
import { loadProduct } from './product.ts'
import { startSimulatedCluster } from './simulated-cluster.ts'

/** These make the start cheaper, which is not measured. */
const PROPERTIES = {
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
  'group.initial.rebalance.delay.ms': 0,
}
const LOOK_MS = 100
const WARNINGS_MAX = 3

const order: CellOrder = JSON.parse(process.argv[2] ?? '')
const { setting, meter, limitMs } = order
const warnings = new Set<string>()
const report = (result: Omit<CellResult, 'warnings'>): void =>
  void process.send?.({ ...result, warnings: [...warnings].slice(0, WARNINGS_MAX) })
process.on('warning', ({ message }) => warnings.add(message.split('\n', 1).join()))
process.on('uncaughtException', (error) => report({ error: String(error) }))
process.on('disconnect', () => process.exit())

const product = await loadProduct(order.checkout)
const start = meter === 'virtual' ? startSimulatedCluster : startLiveCluster
const cluster = await start(order, PROPERTIES)
if (setting.unrelatedPartitions !== undefined) {
  const { admin } = cluster.observer
  const [topic, length, timeout] = ['unrelated', setting.unrelatedPartitions, '2m' as const]
  await admin.createTopics({ name: topic, partitions: length }, { timeout })
  // Until every broker has opened them, which is not the condition.
  const places = Array.from({ length }, (_, partition) => ({ topic, partition }))
  await admin.listOffsets(places, 'latest', { timeout })
}
const rounds: number[] = []
const measure: Stage['measure'] = async (work) => {
  const emptyPool = setting.hasFullPool === true ? fillPool(order.folder) : undefined
  const beganAt = cluster.nowMs()
  let share = 0
  const watch = setInterval(() => {
    const ms = cluster.nowMs() - beganAt
    if (ms > limitMs) report({ ms, share })
  }, LOOK_MS)
  await work((reached) => {
    share = reached
  })
  rounds.push(cluster.nowMs() - beganAt)
  clearInterval(watch)
  await emptyPool?.()
}
const stage: Stage = { ...cluster, product, setting, client: await cluster.connect(), measure }
await LOADS.find(({ name }) => name === order.load)?.run(stage)
report({ ms: Math.min(...rounds) })
