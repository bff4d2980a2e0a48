// From seeds to findings that can be shown.
export { findingOf } from '../application/finding.ts'
export { promiseOf } from '../report/promise.ts'
export { buildReport } from '../report/report.ts'
export { Coverage, type KindCount } from './coverage.ts'
export { type Examined, type ExamineOptions, examine } from './examine.ts'
export { places } from './places.ts'
export { type Progress, type SearchOptions, type SearchOutcome, search } from './search.ts'
export { storyOf } from './story.ts'
