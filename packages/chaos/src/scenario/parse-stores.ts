// Stores: a scenario has them in the place of a topic, and its plan lists them under names.
import { isServiceFault } from '../faults/index.ts'
import { HTTP_WORKLOAD, isReceiver, isStore, type StorePlan } from '../plan/application.ts'
import type { Plan } from '../plan/plan.ts'
import type { Catalogue } from './catalogue.ts'
import { Field } from './field.ts'
import { commandAt } from './parse-application.ts'
import { variableAt } from './parse-runner.ts'
import { ScenarioError } from './scenario-error.ts'

/** Each is read every few seconds. */
const STORES_MAX = 8

/** The scenario with a name in the place of each store, and with a service for each receiver; and those stores. */
export function withNamedStores(
  scenario: Field,
  catalogue: Catalogue,
): Pick<Plan, 'stores'> & { readonly field: Field } {
  const stores = new Map<string, StorePlan>()
  const nameAt = (field: Field): unknown => {
    if (Array.isArray(field.value)) return field.list().map(nameAt)
    if (!field.isFields) return field.value
    if (!catalogue.faults.some(isServiceFault))
      throw new ScenarioError(field.path, 'is for `chaos run`: a simulation reaches no store')
    const source = sourceAt(field.fields('stored', 'receiver'))
    const key = JSON.stringify(source)
    const noun = 'stored' in source ? 'store' : 'receiver'
    const count = [...stores.values()].filter(({ name }) => name.includes(noun)).length
    const name = stores.get(key)?.name ?? (count === 0 ? `the ${noun}` : `${noun} ${count + 1}`)
    if (stores.set(key, { name, ...source }).size > STORES_MAX)
      throw new ScenarioError(field.path, `is one store too many; a run has ${STORES_MAX}`)
    return name
  }
  const named = (field: Field, ...names: string[]): unknown =>
    names
      .filter((name) => field.has(name))
      .reduce((all, name) => changed(all, { [name]: nameAt(field.of(name)) }), field.value)
  const expect = scenario
    .of('expect')
    .list()
    .map((each) => named(each, 'from', 'to'))
  const workloads = scenario
    .of('workloads')
    .list()
    .map((each) =>
      each.of('kind').value === HTTP_WORKLOAD
        ? changed(each.value, { params: named(each.of('params'), 'to') })
        : each.value,
    )
  if (stores.size === 0) return { field: scenario }
  const listed = scenario.of('services').list()
  const receivers = [...stores.values()]
    .flatMap((each) => ('receiver' in each ? each.receiver : []))
    .filter((env) => !listed.some((each) => each.of('env').value === env))
  const services = [...listed.map(({ value }) => value), ...receivers.map((env) => ({ env }))]
  const field = new Field(changed(scenario.value, { expect, workloads, services }))
  return { field, stores: [...stores.values()] }
}

function changed(value: unknown, fields: object): unknown {
  return Object.assign({}, value, fields)
}

function sourceAt(field: Field): { stored: string | readonly string[] } | { receiver: string } {
  if (field.has('stored') === field.has('receiver'))
    throw field.wrong('a topic, { stored: COMMAND } or { receiver: VARIABLE }')
  return field.has('stored')
    ? { stored: commandAt(field.of('stored')) }
    : { receiver: variableAt(field.of('receiver')) }
}

/** The `stores` field of a plan; empty if there is none. */
export function storesAt(field: Field): Pick<Plan, 'stores'> {
  const storeAt = (each: Field): StorePlan => ({
    name: each.fields('name', 'stored', 'receiver').of('name').text(),
    ...sourceAt(each),
  })
  return field.isAbsent ? {} : { stores: field.list().map(storeAt) }
}

/** Refuses what cannot be asked of a store. */
export function expectStores({ expect = [], stores = [] }: Plan): void {
  for (const [at, each] of expect.entries()) {
    if (!('to' in each)) continue
    const refuse = (name: string, why: string): never => {
      throw new ScenarioError(`expect[${at}].${name}`, why)
    }
    const [from, to] = [[each.from].filter(isStore), [each.to].flat().filter(isStore)]
    const unknown = [...from, ...to].find((it) => !stores.some(({ name }) => name === it))
    if (unknown !== undefined)
      refuse(unknown === each.from ? 'from' : 'to', `'${unknown}' is not the name of a topic`)
    if (from.some(isReceiver)) refuse('from', 'cannot be a receiver, which is an output')
    if (from.length > 0 && to.length > 0) refuse('to', 'must be a topic, since from is a store')
    if (from.length + to.length > 0 && each.ordered)
      refuse('ordered', 'is for topics: a store has no order')
  }
}
