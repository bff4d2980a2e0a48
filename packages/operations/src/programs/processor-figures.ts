// The figures of a processor, as the command line and the console show them.

import type { Client } from '@actorlog/client'
import {
  describeProcessor,
  type ProcessorDescription,
  processorFailures,
} from '@actorlog/stateful-system'
import type { PartialAnswer } from '../unavailable.ts'

/** Its dead letters are those that nobody has retried or skipped; null if that is unknown. */
export type WholeProcessor = ProcessorDescription & { readonly deadLetters: number | null }

export async function describeWhole(
  client: Client,
  name: string,
  partial: PartialAnswer,
): Promise<WholeProcessor> {
  const [described, left] = await Promise.all([
    describeProcessor(client, name, partial.values()),
    processorFailures.countDeadLetters(client, name, partial.values()),
  ])
  return { ...described, deadLetters: left?.[0] ?? null }
}
