// The current stack, as objects. The text of a stack would have Node read source maps.

const FRAMES_MAX = 30

/** The nearest first, beginning with the caller of `below`. */
export function callSites(
  below?: (...args: never[]) => unknown,
  framesMax: number = FRAMES_MAX,
): NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  const holder: { stack?: NodeJS.CallSite[] | string } = {}
  Reflect.set(Error, 'prepareStackTrace', (_: unknown, sites: NodeJS.CallSite[]) => sites)
  Reflect.set(Error, 'stackTraceLimit', framesMax)
  Error.captureStackTrace(holder, below)
  const sites = Array.isArray(holder.stack) ? holder.stack : []
  Reflect.set(Error, 'prepareStackTrace', prepareStackTrace)
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit)
  return sites
}
