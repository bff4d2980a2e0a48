// The durable actors, the entity, the processor and the workflow of `values.tar.gz`. Each keeps what it is given.
import {
  type ActorDefinition,
  actor,
  type EntityDefinition,
  entity,
  type ProcessorDefinition,
  processor,
  type WorkflowContext,
  type WorkflowDefinition,
  workflow,
} from 'actorlog/actors'
import { CENTURY_MS } from './entity-definitions.ts'
import { contentsOf, declined, refusal, type Samples } from './value-samples.ts'

export interface List {
  add(value: unknown): void
  get(): unknown[]
}

/** While the release writes, `hang` does not end. Only then does `refuse` refuse, and `echo` give its value. */
export interface Shelf extends List {
  echo(value: unknown): unknown
  refuse(): void
  hang(value: unknown): void
  addLater(value: unknown): void
}

/** Passes a call on to its child, which runs on another thread. */
export interface Parent extends List {
  isChildElsewhere(): boolean
}

type Ledger = ActorDefinition<List & { worker(): number }>

interface State {
  values: unknown[]
}

export interface Definitions {
  readonly shelf: EntityDefinition<Shelf>
  readonly collector: ProcessorDefinition
  readonly errand: WorkflowDefinition<unknown>
}

const emptyState = (): State => ({ values: [] })

/** Stores events, and a snapshot after each second one. */
const ledgerNamed = (name: string): Ledger =>
  actor(name, {
    module: import.meta.url,
    journal: 'ledgers',
    snapshotEvery: 2,
    state: emptyState,
    apply: (state, value: unknown) => void state.values.push(value),
    on: {
      add(_, value: unknown): void {
        this.persist(value)
      },
      get: (state) => state.values,
      worker(): number {
        return this.worker
      },
    },
  })

export const ledger: Ledger = ledgerNamed('ledger')
/** A system either spawns a durable actor or reaches it by key, so each way has a definition. */
export const keyedLedger: Ledger = ledgerNamed('keyed-ledger')

/** Stores its whole state. */
export const basket: ActorDefinition<List> = actor('basket', {
  module: import.meta.url,
  journal: 'ledgers',
  state: emptyState,
  on: {
    add: (state, value: unknown) => void state.values.push(value),
    get: (state) => state.values,
  },
})

export const parent: ActorDefinition<Parent> = actor('parent', {
  state: (_: undefined, context) => ({ child: context.spawn(ledger, 'child', { worker: 1 }) }),
  on: {
    add: ({ child }, value: unknown) => child.ask.add(value),
    get: ({ child }) => child.ask.get(),
    async isChildElsewhere({ child }): Promise<boolean> {
      return (await child.ask.worker()) !== this.worker
    },
  },
})

/** Only the writer passes `samples`. So in the test, a step's value can only come from the stored journal. */
export function definitionsOf(samples: Samples | undefined): Definitions {
  const isWriting = samples !== undefined
  const shelf: EntityDefinition<Shelf> = entity('shelf', {
    partitions: 1,
    keepIdempotencyKeys: CENTURY_MS,
    state: emptyState,
    on: {
      add: (state: State, value: unknown): void => void state.values.push(value),
      get: (state: State): unknown[] => state.values,
      echo: (_: State, value: unknown): unknown => (isWriting ? value : 'handled again'),
      refuse(): void {
        if (isWriting) throw refusal()
      },
      async hang(state: State, value: unknown): Promise<void> {
        if (isWriting) await new Promise(() => {})
        state.values.push(value)
      },
      addLater(_: State, value: unknown): void {
        this.timer('later').after(CENTURY_MS, 'add', value)
      },
    },
  })

  const collector = processor('collector', {
    input: 'source',
    state: emptyState,
    process: (state, record) => void state.values.push(samples ?? `${record.value}`),
  })

  const caught = (run: WorkflowContext, name: string, error: () => Error): Promise<unknown> =>
    run
      .step(name, () => isWriting && Promise.reject(error()), { retry: { attempts: 1 } })
      .catch((thrown: unknown) => thrown)
  const ways: Record<string, (run: WorkflowContext, input: unknown) => Promise<unknown>> = {
    completed: async () => samples,
    refused: () => Promise.reject(refusal()),
    child: async (_, input) => input,
    // A replay compares the hashes of the progress and of the child's input with the stored ones.
    async open(run, input) {
      run.setProgress(input)
      const step = await run.step('samples', () => samples)
      const thrown = await caught(run, 'declined', declined)
      // The result holds the refusal's contents as plain data, since an error inside a value is stored redacted.
      const refused = contentsOf(await caught(run, 'refused', refusal))
      const child = await run.child('child', errand, input, { id: 'child' })
      const received = await run.receive('first')
      await run.receive('go')
      return { input, step, thrown, refused, child, received, kept: await run.receive('second') }
    },
  }
  const errand: WorkflowDefinition<unknown> = workflow('errand', {
    partitions: 1,
    keep: Number.POSITIVE_INFINITY,
    async run(input: unknown) {
      return await ways[this.id]?.(this, input)
    },
  })
  return { shelf, collector, errand }
}
