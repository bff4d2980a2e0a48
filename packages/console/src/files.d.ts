// The built pages, which .ci/console.mjs writes to dist/files.js.

/** The text of each file, by its name. */
export declare const files: Readonly<Record<string, string>>
