// Text for users: safe for a terminal or a shell, as JSON, and in the plural.
export { jsonInteger, jsonLine, prettyJson } from './json.ts'
export { count, plural, someOf } from './plural.ts'
export {
  isPowerShell,
  printable,
  printableJson,
  printableLines,
  shellExport,
  shellWord,
} from './printable.ts'
export { shutdownFailuresText } from './shutdown-failures.ts'
export { systemErrorText } from './system-error.ts'
