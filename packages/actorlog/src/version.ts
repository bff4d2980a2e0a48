// The version of this package, identical to the one in package.json.

/** Shown by `--version` and the banner, and reported by running clusters. */
export const version = '0.9.0'
