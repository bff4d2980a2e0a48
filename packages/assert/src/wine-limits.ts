// Tap's options for tests that cannot run under Wine. test/compatibility/platforms/wine-limits.mjs shows each limit.

// biome-ignore lint/style/noRestrictedGlobals: only tests import this file
const isWine = process.env['UNDER_WINE'] !== undefined

/** For a test that opens a database of LMDB. */
export const WITH_LMDB: { readonly skip?: string } = isWine ? { skip: 'Wine opens no LMDB' } : {}

/** For a test that calls the API of the TypeScript compiler. */
export const WITH_COMPILER: { readonly skip?: string } = isWine
  ? { skip: 'under Wine the compiler does not respond on its named pipe' }
  : {}

/** For a test that removes a file while it is open. */
export const WITH_REMOVAL: { readonly skip?: string } = isWine
  ? { skip: 'Wine keeps the name of a removed file until it is closed' }
  : {}

/** For a test that makes a symbolic link, or whose process follows one without wine-gaps.cjs. */
export const WITH_LINKS: { readonly skip?: string } = isWine ? { skip: 'Wine makes no links' } : {}
