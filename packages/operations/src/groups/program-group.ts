// Refuses to change the offsets of a processor, an entity or a workflow, which would go on as if nothing had happened.
// Kafka's scripts do not ask, and change them as they do on Kafka.

import type { CallOptions, Client } from '@actorlog/client'
import type { GroupProgram } from '@actorlog/stateful-system'
import { ExplainedError } from '@actorlog/user-io'
import { shellWord } from '@actorlog/user-io/text'

/** Undefined for the group of anything else. */
export async function programOf(
  client: Client,
  group: string,
  call: CallOptions,
): Promise<GroupProgram | undefined> {
  const { programOfGroup } = await import('@actorlog/stateful-system')
  return await programOfGroup(client, group, call)
}

/** Throws if a change of the group's offsets in these topics, or in all, would have no effect. */
export async function expectOwnOffsets(
  client: Client,
  group: string,
  topics: Iterable<string> | undefined,
  call: CallOptions,
): Promise<void> {
  const program = await programOf(client, group, call)
  if (program === undefined) return
  const { inputs } = program
  if (topics && inputs && ![...topics].some((topic) => inputs.includes(topic))) return
  throw new ExplainedError(`${positionText(program)}: a change of its offsets has no effect`, {
    code: 'OFFSETS_NOT_USED',
    ...adviceFor(program),
  })
}

export function positionText({ type, name, changelog }: GroupProgram): string {
  return `the ${type} ${name} keeps its position in ${changelog}, not in its group`
}

function adviceFor({ type, name }: GroupProgram): { why: string[]; tries?: string[] } {
  const word = shellWord(name)
  if (type === 'processor')
    return {
      why: [
        'to process its input again from the start, give the processor a new name;',
        "use 'processor skip' to get past a record that fails; to list those:",
      ],
      tries: [`actorlog processor dead-letters ${word}`],
    }
  if (type === 'workflow')
    return {
      why: ["use 'workflow retry' or 'workflow cancel' for a run; to list the runs:"],
      tries: [`actorlog workflow list ${word}`],
    }
  return {
    why: ["use 'entity retry' or 'entity skip' for a message that has failed; to list those:"],
    tries: [`actorlog entity dead-letters ${word}`],
  }
}
