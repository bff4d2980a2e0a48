// Whether a thread has loaded code of Kafka's protocol, of entities or of workflows.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { actor, entity, isActorThread, System } from 'actorlog/actors'

function hasLoadedKafka() {
  return Object.keys(createRequire(import.meta.url).cache).some((file) =>
    /NOT_LEADER_OR_FOLLOWER|class EntityLogic|EntityLogic = class|continueAsNew/.test(
      readFileSync(file, 'utf8'),
    ),
  )
}

export const probe = actor('probe', { module: import.meta.url, on: { hasLoadedKafka } })

async function main() {
  const system = await System.start({ workers: 1 })
  const worker = await (await system.pool(probe, 'probes')).ask.hasLoadedKafka()
  await system.close()
  const before = hasLoadedKafka()
  entity('account', { on: { get: () => 0 } })
  console.log(`main: ${before}, worker: ${worker}, with an entity: ${hasLoadedKafka()}`)
}

if (!isActorThread()) void main()
