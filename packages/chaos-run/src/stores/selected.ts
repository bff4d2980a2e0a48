// Runs a query whose result may be large, at a bounded cost.

import type { Cells } from '../index.ts'
import type { DatabaseDoor } from './doors.ts'

/** As many as a command may print. */
const IDS_MAX = 1_000_000

/** The rows of a `select`. Rejects if there are too many. */
export function selected(database: DatabaseDoor, sql: string): Promise<readonly Cells[]> {
  return database.read(async (query) => {
    const rows = await query(`select * from (${sql}\n) as q limit ${IDS_MAX + 1}`)
    if (rows.length > IDS_MAX) throw new Error(`it has more than ${IDS_MAX} rows`)
    return rows
  })
}
