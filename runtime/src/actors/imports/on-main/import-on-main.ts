// The main thread's import of a definition that only a worker has named: a child with `worker: 0`, or an actor by key
// with a service of `withValue`.
import type { ActorDoors } from '../../../actor-doors.ts'
import { ActorError } from '../../../errors.ts'
import type { AnyDefinition } from '../../definitions/definition.ts'
import type { WantedDefinition } from '../../life/host.ts'
import { settlesWithin } from '../../scheduling/time-limit.ts'
import { checkedExport } from '../importer.ts'
import type { DefinitionLoader } from '../load-definition.ts'
import { sourceOf } from '../source.ts'

/** Well below the default timeout of asks, so that their error has the cause. */
const IMPORT_MS = 10_000

export async function importOnMain(
  doors: ActorDoors,
  loader: DefinitionLoader,
  wanted: WantedDefinition,
): Promise<AnyDefinition> {
  const source = sourceOf(wanted)
  const loading = loader.find(source)
  if (await settlesWithin(doors, IMPORT_MS, loading))
    return checkedExport(await loading, source, wanted.signature)
  const text = `The main thread has not loaded '${source.name}' from ${source.module} within ${IMPORT_MS} ms. A file cannot be imported while its top-level code awaits, so move the definition out of your main file.`
  throw new ActorError('ACTOR_NOT_LOADABLE', text)
}
