// Warnings: something was not taken as it was given, and the work goes on.

/** Reports one warning. */
export type Warn = (message: string) => void
