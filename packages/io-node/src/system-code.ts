// Names the errors of the operating system that Node leaves without a name.

import { constants } from 'node:os'

/**
 * libuv has no name for some numbers, such as that of a full quota. Node's `code` is then "UNKNOWN" or "Unknown system
 * error -122", depending on the call.
 */
const NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(constants.errno).map(([name, number]) => [-number, name]),
)

/** The code of an error, such as `EDQUOT`; undefined if it has none. */
export function systemCodeOf(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined
  const { code } = error
  if (typeof code !== 'string') return undefined
  const isNamed = code !== 'UNKNOWN' && !code.startsWith('Unknown system error')
  return isNamed || !('errno' in error) ? code : (NAMES.get(Number(error.errno)) ?? code)
}
