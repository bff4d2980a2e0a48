// Test support: the program that this package's tests run.

import { fileURLToPath } from 'node:url'

/** The file of the commands without containers. */
export const PROGRAM: string = fileURLToPath(new URL('./program-main.ts', import.meta.url))
