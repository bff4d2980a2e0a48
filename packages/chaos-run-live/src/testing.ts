// The parts that the tests of other packages drive.

export { Database } from './database/database.ts'
export { judgeSearch } from './database/fixtures/judge-search.ts'
export { programsOf } from './programs.ts'
export { RunSchemas } from './run-schemas.ts'
export { startProxies } from './service-proxy.ts'
