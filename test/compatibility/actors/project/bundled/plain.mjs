// The entry point of bundles that cannot work: it does not export its actor.
import { actor, isActorThread, System } from 'actorlog/actors'

const plain = actor('plain', { module: import.meta.url, on: {} })

async function main() {
  const system = await System.start({ workers: 1 })
  await system.spawn(plain, 'a').finally(() => system.close())
}

if (!isActorThread()) void main()
