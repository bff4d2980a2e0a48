// Actors that are slow, blocked or failing, for the tests of a system's view.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type ActorDefinition,
  actor,
  type EntityDefinition,
  entity,
  type Interceptor,
  interceptor,
  type Ref,
  RefusalError,
} from 'actorlog/actors'

/** Sets the gate to 1, and computes until it has another value. */
function spin(gate: Int32Array): void {
  Atomics.store(gate, 0, 1)
  Atomics.notify(gate, 0)
  while (Atomics.load(gate, 0) === 1);
}

/** Prints without end, and heeds `drain`. */
function pump(): void {
  while (process.stdout.write(`${'x'.repeat(999)}\n`));
  process.stdout.once('drain', pump)
}

export interface Car {
  drive(km: number): number
  spin(gate: Int32Array): void
  spinLater(gate: Int32Array): void
  native(gate: Int32Array, file: string): void
  wait(gate: Int32Array): void
  slow(ms: number): void
  crash(): void
  refuse(): void
  exit(): void
}

export const car: ActorDefinition<Car> = actor('car', {
  module: import.meta.url,
  state: () => ({ km: 0 }),
  on: {
    drive: (state, km: number) => (state.km += km),
    spin: (_, gate: Int32Array) => spin(gate),
    async spinLater(_, gate: Int32Array) {
      await null
      spin(gate)
    },
    /** Stays in native code until the file exists. */
    native(_, gate: Int32Array, file: string) {
      Atomics.store(gate, 0, 1)
      Atomics.notify(gate, 0)
      const program = `setInterval(() => fs.existsSync(${JSON.stringify(file)}) && process.exit(), 10)`
      execFileSync(process.execPath, ['-e', program])
    },
    async wait(_, gate: Int32Array) {
      await Atomics.waitAsync(gate, 0, 0).value
    },
    slow: (_, ms: number) => sleep(ms),
    crash() {
      throw new Error('cannot reach postgres://app:secret@db')
    },
    refuse() {
      throw new RefusalError('no')
    },
    exit: () => process.exit(3),
    printThenSpin(_, count: number) {
      for (let line = 1; line <= count; line++) console.log(`line ${line}`)
      console.error('last')
      for (;;);
    },
    printMuchThenSpin(_, count: number) {
      for (let line = 0; line < count; line++) console.log('x'.repeat(999))
      for (;;);
    },
    pumpThenSpin() {
      pump()
      for (;;);
    },
    pump,
    printInCallback() {
      process.stdout.write('A', () => process.stdout.write('C'))
      process.stdout.write('B')
    },
    /** Whether the event loop turns for a writer that waits for its callbacks, or for `drain`. */
    async letsLoopTurn(_, waitsFor: 'callback' | 'drain') {
      let hasTurned = false
      setImmediate(() => (hasTurned = true))
      const line = `${'x'.repeat(999)}\n`
      for (let left = 200; left > 0; left--) {
        if (waitsFor === 'callback') await new Promise((done) => process.stdout.write(line, done))
        else if (!process.stdout.write(line)) await once(process.stdout, 'drain')
      }
      return hasTurned
    },
    printThenExit(_, count: number) {
      for (let line = 0; line < count; line++) console.log('x'.repeat(999))
      process.exit(3)
    },
    print(_, count: number) {
      for (let line = 0; line < count; line++) console.log('x'.repeat(999))
    },
    async flood(_, count: number) {
      let waits = 0
      for (let line = 0; line < count; line++) {
        if (process.stdout.write(`${'x'.repeat(999)}\n`)) continue
        waits++
        await new Promise((resolve) => process.stdout.once('drain', resolve))
      }
      return waits
    },
  },
})

export const fleet: ActorDefinition<{ add(ids: string[]): Ref<Car>[] }> = actor('fleet', {
  module: import.meta.url,
  on: {
    add(_, ids: string[]) {
      return ids.map((id) => this.spawn(car, id))
    },
  },
})

export const account: EntityDefinition<Pick<Car, 'slow'> & { spinLater(): void }> = entity(
  'account',
  {
    module: import.meta.url,
    partitions: 1,
    on: {
      slow: (_, ms: number) => sleep(ms),
      async spinLater() {
        await null
        for (;;);
      },
    },
  },
)

export const awaitsFirst: Interceptor = interceptor('awaitsFirst', {
  module: import.meta.url,
  async around(_, next) {
    await null
    await next()
  },
})
