// What has happened to one connection, for the checkers. It only takes notes: no party can read them.
import type { ConnectionEnd, ConnectionSpan } from '@actorlog/simulator-checkers/checkers'
import type { Kernel } from '../world/kernel.ts'

/** Keeps the first end and the first disturbance. */
export class ConnectionRecord implements ConnectionSpan {
  readonly connection: number
  readonly client: string
  end: ConnectionEnd | undefined
  disturbedAtUs: number | undefined
  readonly #kernel: Kernel

  constructor(kernel: Kernel, connection: number, client: string) {
    this.#kernel = kernel
    this.connection = connection
    this.client = client
  }

  endedBy(by: ConnectionEnd['by']): void {
    this.end ??= { by, atUs: this.#kernel.nowUs }
  }

  disturbed(): void {
    this.disturbedAtUs ??= this.#kernel.nowUs
  }
}
