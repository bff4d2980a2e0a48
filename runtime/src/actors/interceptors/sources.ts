// How worker threads get the interceptors of a system. A function cannot be sent, so each thread imports its module.
import { ActorError } from '../../errors.ts'
import { isExport, type Signature, signatureOf } from '../inference/index.ts'
import { type Interceptor, isInterceptor } from './interceptor.ts'

/** What can be sent to a thread of an interceptor. */
export interface InterceptorSource {
  readonly name: string
  readonly module: string
  readonly signature: Signature | undefined
}

/** `module` is the URL to import. `isDeclared` says that the user has listed it in `sameAsExport`. */
export function sourceOfInterceptor(
  given: Interceptor,
  module: string | undefined,
  isDeclared: boolean,
): InterceptorSource {
  const { name } = given
  if (module !== undefined) return { name, module, signature: signatureIn(given, isDeclared) }
  throw new ActorError(
    'ACTOR_NOT_LOADABLE',
    `The interceptor '${name}' has no 'module' that is a file URL or an absolute path, so a worker thread cannot load it. Add "module: import.meta.url" (in CommonJS: __filename) and export it, or start the system with "workers: 0".`,
  )
}

/** Throws unless it is the very interceptor that the system was given, since another one might let more through. */
export function interceptorAmong(
  exported: readonly unknown[],
  { name, module, signature }: InterceptorSource,
): Interceptor {
  const named = exported.filter(isInterceptor).filter((each) => each.name === name)
  const found = named.find((each) => isExport(signature, signatureIn(each, false)))
  if (found !== undefined) return found
  throw new ActorError(
    'ACTOR_NOT_LOADABLE',
    named.length === 0
      ? `${module} does not export the interceptor '${name}'. Worker threads find it among the exports: write "export" before its "const".`
      : `${module} exports another interceptor '${name}' than System.start() was given. Pass the export. If the two are the same, as in two bundles, list it in 'sameAsExport' too.`,
  )
}

function signatureIn({ origin }: Interceptor, isDeclared: boolean): Signature | undefined {
  return signatureOf({ origin, behavior: { on: {} } }, isDeclared)
}
