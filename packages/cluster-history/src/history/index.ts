// Filters a cluster's events, and writes them as text.

export { eventText, subjectText } from './event-text.ts'
export { type HistoryFilter, matches, namesOf, namesOfFact } from './history-filter.ts'
export { type HistoryLine, omission } from './history-line.ts'
export { historyRows } from './history-rows.ts'
export {
  containerSuffixes,
  END_LINES,
  eventJson,
  historyJson,
  historyLines,
  type ShownHistory,
  sumOfHistories,
  timeOfDay,
} from './history-text.ts'
