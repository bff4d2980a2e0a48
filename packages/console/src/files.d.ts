// The built pages, which ../pages.mjs exports.

/** The text of each file, by its name. */
export declare const files: Readonly<Record<string, string>>

/** The page of a trace, for the `script` and the `style` element of its file. */
export declare const tracePage: { readonly script: string; readonly style: string }
