// Spawns the root actors of a node: one on each of its threads.
import type { NodeProps, NodeProtocol } from '@actorlog/actors'
import { controllerNodeOutline, dataThreadOutline, nodeOutline } from '@actorlog/actors/outlines'
import type { ActorRef } from '@actorlog/runtime'
import type { Host } from './host.ts'
import type { Member } from './member.ts'

/** Resolves to the root of the first thread, which directs the others. */
export function spawnRoots(
  { system, threadsOf }: Host,
  { node, isController }: Member,
  props: NodeProps,
): Promise<ActorRef<NodeProtocol>> {
  const options = { on: node, name: node }
  if (isController === true) return system.spawn(controllerNodeOutline, props, options)
  const [, ...others] = threadsOf?.(node) ?? []
  if (others.length === 0) return system.spawn(nodeOutline, props, options)
  const spawned = others.map((name, at) => {
    const thread = { index: at + 1, count: others.length + 1 }
    return system.spawn(dataThreadOutline, { ...props, thread }, { on: name, name })
  })
  return Promise.all(spawned).then((dataThreads) =>
    system.spawn(nodeOutline, { ...props, dataThreads }, options),
  )
}
