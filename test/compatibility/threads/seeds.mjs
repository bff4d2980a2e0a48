// Simulates drawn plans with two to four threads for each broker, one after another.
//
//   node seeds.mjs [COUNT] [FIRST]    FIRST is a number, or `random`
import { randomInt } from 'node:crypto'
import { simulate } from '@actorlog/simulator'
import { drawPlan } from '@actorlog/simulator/swarm'

const [count = 3, from = 1] = process.argv.slice(2)
const first = from === 'random' ? randomInt(1e9) : Number(from)

for (let seed = first; seed < first + Number(count); seed++) {
  const plan = drawPlan(`${seed}`)
  const threadsPerBroker = 2 + (seed % 3)
  const { findings } = await simulate({ ...plan, cluster: { ...plan.cluster, threadsPerBroker } })
  console.log(
    `${findings.length === 0 ? 'ok' : 'FAILED'} seed ${seed}, ${threadsPerBroker} threads`,
  )
  for (const { checker, sentence } of findings) console.log(`  ${checker}: ${sentence}`)
  if (findings.length > 0) process.exitCode = 1
}
