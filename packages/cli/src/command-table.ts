// Maps every command to its file. A command's code and dependencies are loaded only when it is used, so that `--help`
// is instant.

import type { Command } from 'commander'
import type { Io } from './io.ts'

/** The export of a command's file: creates its commander command. The action sets the exit code through `exit`. */
export type MakeCommand = (io: Io, exit: (code: number) => void, commands: CommandTable) => Command

/** Loads a command by its name. */
export type CommandTable = Readonly<Record<string, () => Promise<MakeCommand>>>

/** The commands by name. */
export const commandTable: CommandTable = {
  start: async () => (await import('./commands/start.ts')).startCommand,
  demo: async () => (await import('./commands/demo.ts')).demoCommand,
  console: async () => (await import('./commands/console.ts')).consoleCommand,
  exec: async () => (await import('./commands/exec.ts')).execCommand,
  stop: async () => (await import('./commands/stop.ts')).stopCommand,
  restart: async () => (await import('./commands/restart.ts')).restartCommand,
  logs: async () => (await import('./commands/logs.ts')).logsCommand,
  env: async () => (await import('./commands/env.ts')).envCommand,
  status: async () => (await import('./commands/status.ts')).statusCommand,
  wait: async () => (await import('./commands/wait.ts')).waitCommand,
  reset: async () => (await import('./commands/reset.ts')).resetCommand,
  purge: async () => (await import('./commands/purge.ts')).purgeCommand,
  snapshot: async () => (await import('./commands/snapshot.ts')).snapshotCommand,
  generate: async () => (await import('./commands/generate.ts')).generateCommand,
  doctor: async () => (await import('./commands/doctor.ts')).doctorCommand,
  completion: async () => (await import('./commands/completion.ts')).completionCommand,
  __complete: async () => (await import('./commands/completion.ts')).completeCommand,
  topic: async () => (await import('./commands/topic.ts')).topicCommand,
  produce: async () => (await import('./commands/produce.ts')).produceCommand,
  consume: async () => (await import('./commands/consume.ts')).consumeCommand,
  schema: async () => (await import('./commands/schema.ts')).schemaCommand,
  group: async () => (await import('./commands/group.ts')).groupCommand,
  txn: async () => (await import('./commands/txn.ts')).txnCommand,
  entity: async () => (await import('./commands/entity.ts')).entityCommand,
  workflow: async () => (await import('./commands/workflow.ts')).workflowCommand,
  processor: async () => (await import('./commands/processor.ts')).processorCommand,
  partition: async () => (await import('./commands/partition.ts')).partitionCommand,
  broker: async () => (await import('./commands/broker.ts')).brokerCommand,
  actor: async () => (await import('./commands/actor.ts')).actorCommand,
  quorum: async () => (await import('./commands/quorum.ts')).quorumCommand,
  feature: async () => (await import('./commands/feature.ts')).featureCommand,
  config: async () => (await import('./commands/config.ts')).configCommand,
  acl: async () => (await import('./commands/acl.ts')).aclCommand,
  user: async () => (await import('./commands/user.ts')).userCommand,
  quota: async () => (await import('./commands/quota.ts')).quotaCommand,
  bench: async () => (await import('./commands/bench.ts')).benchCommand,
  chaos: async () => (await import('./commands/chaos.ts')).chaosCommand,
  sim: async () => (await import('./commands/sim.ts')).simCommand,
  'dump-log': async () => (await import('./commands/dump-log.ts')).dumpLogCommand,
  'api-versions': async () => (await import('./commands/api-versions.ts')).apiVersionsCommand,
}
