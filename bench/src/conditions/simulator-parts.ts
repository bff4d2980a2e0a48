// What the benchmark uses of modules that the simulator does not export, and that it loads from any checkout.
import type { Plan } from '@actorlog/chaos/plan'
import type { World } from '@actorlog/chaos/world'
import type { ClientDoors } from '@actorlog/client'
import type { Random } from '@actorlog/ports'
import type { SimulatedSystem } from '@actorlog/runtime'

export interface SimWorld
  extends Pick<World, 'disks' | 'later' | 'network' | 'nowMs' | 'processes'> {
  readonly system: SimulatedSystem
  readonly kernel: { random(key: string): Random }
  readonly cluster: World['cluster'] & { trouble(): void }
  readonly clients: {
    readonly brokers: readonly string[]
    open(): { readonly doors: ClientDoors; readonly caller: { close(): void } }
  }
  boot(): Promise<void>
}

export interface WorldModule {
  readonly SimWorld: { open(plan: Plan): Promise<SimWorld> }
}

export interface TimeModule {
  passFor(system: SimulatedSystem, untilMs: number, promise: Promise<void>): Promise<void>
}

export interface TurnsModule {
  overridesOf(doors: ClientDoors, warn: (warning: unknown) => void): readonly unknown[]
  applyOverrides(overrides: readonly unknown[]): void
}

export interface SocketsModule {
  socketsInTurns(
    sockets: ClientDoors['sockets'],
    inTurn: (work: () => void) => void,
  ): ClientDoors['sockets']
}
