// What `actor()` needs only for a durable actor. The bundle loads it at its first use (.ci/bundle-plugin.mjs).
export { checkTopicOptions, transactionTimeoutOf } from '@actorlog/stateful-engine/cluster'
export { versioningOf } from '@actorlog/stateful-engine/state'
export { LogJournal } from './journal.ts'
