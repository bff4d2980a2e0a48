// The version of actorlog, identical to the one in each package.json.

/** Shown by `--version` and the banner, and reported by running clusters. */
export const version = '0.11.0'
