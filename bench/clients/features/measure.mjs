// What the loads of features.bench.ts share: the installed packages, their values, and the clock.
import { randomUUID } from 'node:crypto'
import { createRequire } from 'node:module'
import { cpuUsage, cwd, env } from 'node:process'

const requireInstalled = createRequire(`${cwd()}/`)
/** The package of another checkout, which takes the place of the installed one. */
const otherPackage = env.BENCH_CHECKOUT && `${env.BENCH_CHECKOUT}/packages/actorlog`
const BUNDLE_FILES = { actorlog: 'index.js', 'actorlog/actors': 'actors.js' }

export const commandLine = `${otherPackage ?? `${cwd()}/node_modules/actorlog`}/bin/actorlog.js`
export const brokers = env.KAFKA_BROKERS

export function installed(name) {
  const file = otherPackage && BUNDLE_FILES[name]
  return requireInstalled(file ? `${otherPackage}/dist/bundle/${file}` : name)
}

export function newName() {
  return `bench-${randomUUID()}`
}

export function connect() {
  return installed('actorlog').Cluster.connect(brokers)
}

export async function newTopic(cluster, partitions = 1) {
  const name = newName()
  await cluster.admin.createTopics({ name, partitions })
  return name
}

/** About 70 bytes as JSON. */
export function position(number) {
  return {
    article: `A-${100_000 + number}`,
    title: `Shelf, ${number % 90} cm`,
    count: 1 + (number % 7),
    price: 12.25 + number,
  }
}

export function positions(count) {
  return Array.from({ length: count }, (_, number) => position(number))
}

/** The CPU time of all threads, for work that has `count` operations. */
export async function measured(count, work) {
  const before = cpuUsage()
  await work()
  const { user, system } = cpuUsage(before)
  return { count, cpuSeconds: (user + system) / 1e6 }
}

/** Makes `count` calls, of which `open` wait at a time. */
export async function callAll(count, open, call) {
  let next = 0
  const repeat = async () => {
    while (next < count) await call(next++)
  }
  await Promise.all(Array.from({ length: open }, repeat))
}

/** Measures `count` calls, after a third as many have warmed the code. */
export async function measuredCalls(count, open, call) {
  await callAll(Math.ceil(count / 3), open, call)
  return measured(count, () => callAll(count, open, call))
}
