// The console's state, and its pages of records.
export { ConsoleContext } from './context.ts'
export { type BrowserStore, KnownBrowsers } from './known-browsers.ts'
export { PARTITION_BYTES } from './page-limits.ts'
export { findTopic } from './topic-id.ts'
export { sizeOf, TopicRead } from './topic-read.ts'
