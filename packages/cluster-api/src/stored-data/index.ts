// Opens a data directory, with the retention that it keeps.

export { type DataRequest, type OpenData, openData } from './open-data.ts'
export { limitOf, RETENTION_SETTINGS, retentionValue } from './retention.ts'
