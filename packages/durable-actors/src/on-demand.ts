// What `actor()` needs only for a durable actor. The bundle loads it at its first use (.ci/bundle-plugin.mjs).
export { checkTopicOptions } from '@actorlog/stateful-engine/cluster/topic-options'
export { transactionTimeoutOf } from '@actorlog/stateful-engine/cluster/transactions'
export { versioningOf } from '@actorlog/stateful-engine/state/versions'
export { LogJournal } from './journal.ts'
