// Passes a sample of a task's keys to the check that fits its processor.
import type { Client, FetchedRecord } from '@actorlog/client'
import type { Task } from '@actorlog/stateful-engine/program'
import type { ProcessorSettings } from '../settings.ts'
import { InputKeys } from './input-keys.ts'
import { NewKeyTypes } from './new-key-types.ts'
import { Sampler } from './sampler.ts'

type Check = InputKeys | NewKeyTypes

const checks = new WeakMap<Client, WeakMap<ProcessorSettings, Check>>()

/** One for each task. */
export class KeyCheck {
  readonly #task: Task
  readonly #check: Check
  /** One for each input, so that a busy input does not hide a quiet one. */
  readonly #samplers: readonly { readonly topic: string; readonly sampler: Sampler }[]

  /** Undefined if no keys have to meet: the processor stores nothing, or takes the keys of one input as they are. */
  static of(settings: ProcessorSettings, task: Task): KeyCheck | undefined {
    const { isStateful, inputs, repartition } = settings
    if (!isStateful || (repartition === undefined && inputs.length === 1)) return undefined
    const ofThread = checks.get(task.client) ?? new WeakMap<ProcessorSettings, Check>()
    const check =
      ofThread.get(settings) ??
      (repartition === undefined ? new InputKeys(settings) : new NewKeyTypes(settings))
    checks.set(task.client, ofThread.set(settings, check))
    return new KeyCheck(settings, task, check)
  }

  private constructor({ inputs }: ProcessorSettings, task: Task, check: Check) {
    this.#task = task
    this.#check = check
    this.#samplers = inputs.map(({ name }) => ({ topic: name, sampler: new Sampler() }))
  }

  /** `key` is that of the state, so with `keyBy` the new one. */
  see(raw: FetchedRecord, key: string | null): void {
    if (key === null) return
    for (const { topic, sampler } of this.#samplers) {
      if (topic !== raw.topic) continue
      if (sampler.isDue()) this.#check.see(this.#task, raw, key)
      return
    }
  }
}
