// The overview of the cluster, for every page, and the commands that address this cluster.

import type { Overview } from '@actorlog/console'
import { type Context, createContext } from 'preact'
import { useContext } from 'preact/hooks'
import { commandLine } from './format.ts'

export const ClusterContext: Context<Overview | undefined> = createContext<Overview | undefined>(
  undefined,
)

type MakeCommand = (verb: string, names?: readonly string[], flags?: readonly string[]) => string

export function useCluster(): Overview {
  const overview = useContext(ClusterContext)
  if (overview === undefined) throw new Error('pages are shown only after the first overview')
  return overview
}

export function useCommand(): MakeCommand {
  const { name, brokers, externalFlags } = useCluster()
  return (verb, names = [], flags = []) => {
    if (externalFlags !== undefined) return commandLine(verb, names, [...flags, ...externalFlags])
    if (name !== undefined)
      return commandLine(verb, names, name === 'default' ? flags : [...flags, '--name', name])
    // A cluster of the library has no name: Kafka clients get its address, and the rest ACTORLOG_URL.
    const addresses = brokers.map(({ host, port }) => `${host}:${port}`).join(',')
    return commandLine(
      verb,
      names,
      /^(chaos|actor|logs)/.test(verb) ? flags : [...flags, '-b', addresses],
    )
  }
}
