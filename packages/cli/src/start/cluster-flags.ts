// The flags that describe a cluster, which `start` and `exec` share; `chaos run` has some of them.

import { type Command, Option } from 'commander'
import { repeated } from '../globals.ts'

/** The defaults in which the commands differ, as their help words them. */
export interface FlagDefaults {
  readonly port: string
  readonly registryPort: string
}

export function portOption(byDefault: string): Option {
  return new Option(
    '-p, --port <port>',
    `port of the first broker, the others use the next ones; or auto; default: ${byDefault}`,
  )
}

export function withSecurityFlags(to: Command): Command {
  return to
    .option('--tls', 'use TLS, with a certificate from a local authority')
    .option(
      '--sasl <user[:password]>',
      'require SASL, with this super user; default password: $ACTORLOG_SASL_PASSWORD',
    )
    .option('--sasl-password-file <file>', "read that user's password from a file")
}

export function withClusterFlags(to: Command, { port, registryPort }: FlagDefaults): Command {
  to.option('-n, --brokers <count>', 'number of brokers; default: as in the data directory, or 3')
    .option(
      '--controllers <count>',
      'number of dedicated controllers; default: as in the data directory, or 0',
    )
    .option(
      '--threads-per-broker <count>',
      'threads that each broker spreads its partitions over; default: 1',
    )
    .addOption(portOption(port))
    .option('--racks <names>', 'comma-separated racks, which the brokers get in turn')
    .option('--host <address>', 'listen on this address, such as 0.0.0.0; default: loopback only')
    .option('--advertise <host[:port]>', 'the address that clients are told to connect to')
  return withSecurityFlags(to)
    .option('--acl', 'allow clients only what ACLs allow')
    .addOption(
      new Option(
        '--unprotected',
        'start without the authentication or the ACLs that the data has had',
      ).env('ACTORLOG_UNPROTECTED'),
    )
    .option('--dir <folder>', 'data directory, or a comma-separated list with one for each disk')
    .option('--use-log-dirs', 'keep the data where KAFKA_LOG_DIRS or log.dirs says')
    .option('--memory', 'keep data in memory only')
    .option('--config <file>', 'configuration file; default: actorlog.config.{yaml,json,mjs}')
    .option('--no-config', 'read no configuration file')
    .option('--set <key=value>', 'Kafka broker setting (repeatable)', repeated, [])
    .option('--properties <file>', "take broker settings from Apache Kafka's server.properties")
    .option(
      '--topic <name:partitions:replicas>',
      'create a topic at startup (repeatable); default: num.partitions, and default.replication.factor up to the number of brokers',
      repeated,
      [],
    )
    .option(
      '--timing <mode>',
      "fast removes waits, kafka has Apache Kafka's; default: $ACTORLOG_TIMING, or default",
    )
    .option(
      '--kafka-version <version>',
      '3.9, 4.3 or 4.4; default: $ACTORLOG_KAFKA_VERSION, or 4.3',
    )
    .option('--fsync <mode>', 'when to sync writes to disk: os, group or always', 'os')
    .option(
      '--console-host <address>',
      'serve the console, the HTTP API and /metrics on this address too, such as 0.0.0.0',
    )
    .option('--schema-registry', "serve a schema registry with Confluent's REST API")
    .option('--schema-registry-port <port>', `its port, or auto; default: ${registryPort}`)
}
