// Reads users' text files.

export {
  type WithoutComments,
  withoutHashComments,
  withoutPemComments,
  withoutSlashComments,
} from './comments.ts'
export { ConfigProviders, hasPlaceholder, isProviderParameter } from './config-providers.ts'
export { asUtf8, markedEncoding, wholeAsUtf8 } from './encoding.ts'
export { type HostPath, withHostPaths } from './host-path.ts'
export { withoutJsonComments } from './json-comments.ts'
export { jsonItems, jsonMember, jsonValues } from './json-parts.ts'
export { lengthFault, TOPIC_LENGTH_MAX } from './length.ts'
export { warnOfLiteral } from './literal-value.ts'
export { faultIn, readBounded, readTextFile, readTextOrStdin, unreadable } from './text-file.ts'
