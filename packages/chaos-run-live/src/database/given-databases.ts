// Reads the addresses of a scenario's databases in the environment, and gives each server a proxy.

import type { Plan } from '@actorlog/chaos/plan'
import { databaseName, ScenarioError, serviceAddress, whyNoAddress } from '@actorlog/chaos/scenario'
import { databaseAddress } from '@actorlog/chaos-run'
import type { GivenDatabase } from '@actorlog/chaos-run/stores'
import type { Environment } from '../process-system.ts'

type Parts = Pick<Plan, 'databases' | 'services' | 'applications'>

/** Throws a ScenarioError for an address that cannot be read. No error quotes one, since it may hold a password. */
export function givenDatabases(plan: Parts, env: Environment): readonly GivenDatabase[] {
  const { databases = [], services = [] } = plan
  const variables = variablesOf(plan, env)
  return databases.map((each, at) => {
    const name = databaseName(each, at)
    const subject = each.env === undefined ? 'the database' : `the database ${each.env}`
    const text = each.address ?? variables[each.env ?? '']
    if (!text)
      throw new ScenarioError(subject, `the variable is not set; for a file, write ./${each.env}`)
    // The user's shell may have filled in the variable.
    const holder = each.env ?? Object.keys(env).find((it) => env[it] === text && !each.listen)
    const address = databaseAddress(text, variables, holder)
    if (typeof address === 'string')
      throw new ScenarioError(subject, `${each.address ? 'it' : 'its value'} ${address}`)
    if (address.dialect === 'sqlite') {
      if (each.listen) throw new ScenarioError(subject, 'a file of SQLite has no port')
      return { name, address }
    }
    const listed = services.find(
      (it) =>
        (holder !== undefined && it.env === holder) ||
        (!each.env &&
          serviceAddress(it.address ?? variables[it.env ?? ''] ?? '', variables)?.port ===
            address.port),
    )
    if (listed) return { name, address, proxy: listed.name }
    if (serviceAddress(text, variables) === undefined)
      return {
        name,
        address,
        whyNoProxy: `its address ${whyNoAddress(text, 'must be host:port, or a URL with a port', variables)}`,
      }
    if (holder === undefined && each.listen === undefined) {
      const whyNoProxy = `no variable holds its address; if one holds its port, add --service with that variable`
      return { name, address, whyNoProxy }
    }
    const proxy = holder ?? `port ${each.listen}`
    return {
      name,
      address,
      proxy,
      service: { ...each, name: proxy, ...(holder && { env: holder }) },
    }
  })
}

/** The services that are databases, for a query of `--stored` in a run without `--database`. */
export function databasesAmong(plan: Parts, env: Environment): readonly GivenDatabase[] {
  const variables = variablesOf(plan, env)
  return (plan.services ?? []).flatMap(({ name, env = '', address: text = variables[env] }) => {
    const address = databaseAddress(text ?? '', variables, env)
    return typeof address === 'string' || address.dialect === 'sqlite' ? [] : [{ name, address }]
  })
}

/** A variable may be set only for one of several applications. */
export function variablesOf({ applications = [] }: Parts, env: Environment): Environment {
  return Object.assign({}, env, ...applications.toReversed().map((each) => each.env))
}
