// Tells an object of options from a value that was passed in its place.

/**
 * The name of the built-in class that makes `given` no object of options, such as a Temporal.Duration.
 * Such a value has no fields, so it would pass for the defaults.
 */
export function builtInClassOf(given: unknown): string | undefined {
  // An AbortController or a Request serves as options that have a signal.
  if (typeof given !== 'object' || given === null || 'signal' in given) return undefined
  const name = Object.prototype.toString.call(given).slice('[object '.length, -1)
  return name === 'Object' || name === 'Module' ? undefined : name
}
