// Which threads can run a definition, and how they find it, for an actor that one thread starts on another.
import type { DefinitionSource } from '../api/address.ts'
import type { AnyDefinition } from '../definitions/definition.ts'
import { signatureOf } from '../inference/index.ts'
import { lackingService } from '../services/service.ts'
import type { Host } from './host.ts'

/** Whether only the main thread can run the definition. Throws if the system lacks one of its services. */
export function needsMainThread(
  { endpoint, definitions }: Host,
  definition: AnyDefinition,
): boolean {
  const { name, behavior } = definition
  definitions.checkServices?.(definition)
  const { workers, valueServices, serviceSettings } = endpoint.options
  const services = behavior.services?.map((service) => service.name) ?? []
  const lacking = services.find((it) => !valueServices.includes(it) && !serviceSettings.has(it))
  if (lacking !== undefined) throw lackingService(`definition '${name}'`, lacking)
  return workers === 0 || services.some((it) => valueServices.includes(it))
}

/** Throws if another thread could not import the definition. */
export function sourceFor(
  { definitions, endpoint }: Host,
  definition: AnyDefinition,
): DefinitionSource {
  const isDeclared = endpoint.options.sameAsExport.includes(definition.name)
  return {
    module: definitions.moduleOf(definition),
    signature:
      definitions.signatureOf?.(definition) ?? JSON.stringify(signatureOf(definition, isDeclared)),
  }
}
