// Lists, changes and deletes topics.
export { allTopics } from './all-topics.ts'
export { alterTopic } from './alter-topic.ts'
export { deleteGroup, explained, type Trim, trimTopics } from './deletions.ts'
