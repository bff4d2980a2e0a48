// The memory of the process while 3 GB of awaited tells pass, and after threads have died amid large messages.
import { setTimeout as sleep } from 'node:timers/promises'
import { actor, isActorThread, System, transfer } from 'actorlog/actors'

const MIB = 2 ** 20
const LIMIT_MB = 400

export const sink = actor('sink', {
  module: import.meta.url,
  on: { take: (_, bytes) => sleep(bytes[0]), hang: () => new Promise(() => {}) },
})

async function tell(system, start) {
  const ref = await system[start](sink, start)
  const bytes = new Uint8Array(MIB).fill(1)
  for (let count = 0; count < 3000; count++) await ref.tell.take(bytes)
  await system.stop(ref)
}

/** Each round leaves 100 MiB at the dead thread, which would add up. */
async function kill(system) {
  const ref = await system.spawn(sink, 'victim', { worker: 1 })
  const bytes = new Uint8Array(MIB).fill(1)
  for (let round = 0; round < 6; round++) {
    await ref.ask.take([0])
    const asks = [ref.ask.hang()]
    for (let count = 0; count < 50; count++)
      asks.push(ref.ask.take(bytes), ref.ask.take(transfer(bytes.slice())))
    const settled = Promise.allSettled(asks)
    await system.killWorker(1)
    if ((await settled).some(({ reason }) => reason?.code !== 'ACTOR_DEAD'))
      throw new Error('An ask has outlived its thread.')
  }
}

async function main() {
  const system = await System.start({ workers: 2 })
  system.watch(() => {})
  const [what] = process.argv.slice(2)
  await (what === 'kill' ? kill(system) : tell(system, what))
  await system.close()
  const mostMb = Math.round(process.resourceUsage().maxRSS / 1000)
  console.log(`at most ${mostMb} MB`)
  process.exitCode = mostMb <= LIMIT_MB ? 0 : 1
}

if (!isActorThread()) void main()
