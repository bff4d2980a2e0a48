// The headings under which `--help` lists the options of a command that has many.

import { type Command, Help, type Option } from 'commander'

/** Long flags by their heading. A command shows the headings of the options that it has, in this order. */
type OptionGroups = Readonly<Record<string, readonly string[]>>

const clusterGroups: OptionGroups = {
  Running: ['--detach', '--if-not-running', '--env', '--fixture', '--relay-stderr', '--name'],
  Containers: [
    '--testcontainers',
    '--testcontainers-image',
    '--no-cluster',
    '--docker',
    '--docker-keep',
  ],
  'If the command fails': [
    '--junit',
    '--go-json',
    '--trace',
    '--no-trace',
    '--trace-records',
    '--all-facts',
    '--history',
    '--no-history',
    '--keep-on-failure',
  ],
  Brokers: ['--brokers', '--controllers', '--threads-per-broker', '--racks'],
  'Topics and settings': [
    '--topic',
    '--set',
    '--timing',
    '--kafka-version',
    '--properties',
    '--config',
    '--no-config',
  ],
  Storage: ['--memory', '--dir', '--use-log-dirs', '--fsync'],
  Network: ['--port', '--host', '--advertise'],
  Security: ['--tls', '--sasl', '--sasl-password-file', '--acl', '--unprotected'],
  'Console and schema registry': [
    '--console-port',
    '--console-host',
    '--no-console',
    '--schema-registry',
    '--schema-registry-port',
  ],
  Output: ['--quiet', '--verbose', '--broker-warnings', '--json', '--no-color', '--help'],
}

/** By the words of the command. A test fails if one of these commands has an option without a heading. */
export const optionGroups: Readonly<Record<string, OptionGroups>> = {
  start: clusterGroups,
  exec: clusterGroups,
}

/** Makes the help of `command` list its options under these headings. */
export function groupOptions(command: Command, groups: OptionGroups): void {
  const headingOf = ({ long = '' }: Option): string =>
    `${Object.keys(groups).find((heading) => groups[heading]?.includes(long)) ?? 'Options'}:`
  const order = Object.keys(groups).map((heading) => `${heading}:`)
  const help = new Help()
  command.configureHelp({
    ...command.configureHelp(),
    // Commander would order the headings as the options were added, which shared flags decide.
    groupItems: (all, visible, groupOf) => {
      const grouped = help.groupItems(all, visible, (it) =>
        'flags' in it ? headingOf(it) : groupOf(it),
      )
      return new Map([...grouped].sort(([a], [b]) => order.indexOf(a) - order.indexOf(b)))
    },
  })
}
