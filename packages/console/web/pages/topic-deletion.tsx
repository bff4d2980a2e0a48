// The dialogs that delete a topic, its records, or all topics that match a pattern.

import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { SCHEMAS_TOPIC, topicsToDelete } from '../../src/topic-pattern.ts'
import { ActionDialog } from '../actions.tsx'
import { leaveAfter } from '../address.ts'
import { ApiError, apiErrorOf, request, UnknownOutcome, withQuery } from '../api.ts'
import { requestChange } from '../change-warnings.tsx'
import { useCommand } from '../cluster.ts'
import { link, plural } from '../format.ts'
import { Field, Loaded } from '../parts.tsx'
import { usePolled } from '../polling.ts'

const PATH = '/v1/console/topics'

type DialogProps = { topic: string; onClose: () => void }

export function DeleteTopic({ topic, onClose }: DialogProps): VNode {
  const run = async (): Promise<string> => {
    await leaveAfter(requestChange('DELETE', withQuery(PATH, { topic })), link('topics'))
    return `Deleted the topic ${topic}.`
  }
  return (
    <ActionDialog
      title="Delete this topic?"
      label="Delete"
      isDangerous
      onClose={onClose}
      command={useCommand()('topic delete', [topic])}
      run={run}
    >
      <p>
        All records of <bdi>{topic}</bdi> are deleted for good.
      </p>
      <SchemasWarning topics={[topic]} />
    </ActionDialog>
  )
}

export function EmptyTopic({ topic, onClose }: DialogProps): VNode {
  return (
    <ActionDialog
      title="Empty this topic?"
      label="Empty"
      isDangerous
      onClose={onClose}
      command={useCommand()('topic trim', [topic])}
      run={async () => {
        await request('POST', `${PATH}/empty`, { topic })
        return `Emptied the topic ${topic}.`
      }}
    >
      <p>
        All records of <bdi>{topic}</bdi> are deleted for good. The topic and its settings stay, and
        offsets go on from where they are.
      </p>
      <SchemasWarning topics={[topic]} />
    </ActionDialog>
  )
}

/** The pattern is matched here, so that exactly the topics that were shown are deleted. */
export function DeleteMatching({ onClose }: { onClose: () => void }): VNode {
  const [pattern, setPattern] = useState('')
  const all = usePolled<string[]>('/v1/console/topic-names', Infinity)
  const { names, note, problem } = matching(all.data ?? [], pattern)
  const run = async (): Promise<string> => {
    if (names.length === 0) throw new ApiError(400, 'No topic matches, so nothing was deleted.')
    for (const [done, topic] of names.entries()) {
      await requestChange('DELETE', withQuery(PATH, { topic })).catch((cause: unknown) => {
        const { status, message, hint } = apiErrorOf(cause)
        throw new (cause instanceof UnknownOutcome ? UnknownOutcome : ApiError)(
          status,
          `Stopped at ${topic} after ${plural(done, 'topic')}: ${message}`,
          hint,
        )
      })
    }
    return `Deleted ${plural(names.length, 'topic')}.`
  }
  return (
    <ActionDialog
      title="Delete topics by pattern"
      label={`Delete ${plural(names.length, 'topic')}`}
      isDangerous
      onClose={onClose}
      command={useCommand()('topic delete', [pattern || 'PATTERN'], ['-r'])}
      run={run}
    >
      <Field
        label="Regular expression for the whole name"
        placeholder="test-.*"
        required
        value={pattern}
        onValue={setPattern}
      />
      <Loaded of={all}>
        {() =>
          names.length === 0 ? (
            <p class="muted">{problem ?? 'No topic matches. Any text is written .*'}</p>
          ) : (
            <>
              <p>These topics and all their records are deleted for good:</p>
              <ul class="names mono">
                {names.map((name) => (
                  <li key={name}>{name}</li>
                ))}
              </ul>
              <SchemasWarning topics={names} />
            </>
          )
        }
      </Loaded>
      {note && <p class="muted">{note}</p>}
    </ActionDialog>
  )
}

function SchemasWarning({ topics }: { topics: readonly string[] }): VNode | null {
  if (!topics.includes(SCHEMAS_TOPIC)) return null
  return (
    <p class="notice warn">
      {SCHEMAS_TOPIC} holds the schema registry's schemas. Without them, the records that name a
      schema cannot be decoded, in any topic.
    </p>
  )
}

function matching(
  all: readonly string[],
  pattern: string,
): { names: string[]; note?: string; problem?: string } {
  try {
    return topicsToDelete(all, [pattern])
  } catch (error) {
    return { names: [], problem: error instanceof Error ? error.message : String(error) }
  }
}
