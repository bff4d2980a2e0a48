// The dead letters and the blocked entities of a kind, each with its cause, to retry or skip.

import type { EntityFailuresView, EntityFailureView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { ActionDialog, Opener } from '../actions.tsx'
import { request, withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, plural, time } from '../format.ts'
import { Badge, Card, Empty, Loaded, Pager, Table } from '../parts.tsx'
import { usePolled } from '../polling.ts'

type Verb = 'retry' | 'skip'

const LABELS = { retry: 'Retry', skip: 'Skip' }
const STATUSES = { dead: 'Dead letter', held: 'Held', retrying: 'Retrying' }
const OF_DEAD_LETTER = {
  retry: 'A dead letter is sent to its entity again, once, behind the messages that it has by now.',
  skip: 'A dead letter leaves this list for good, and is not handled.',
}
const OF_BLOCKED = {
  retry: 'A held or retrying message is attempted now.',
  skip: 'A held or retrying message becomes a dead letter, or its ask fails, and the entity goes on.',
}

export function Failures({ kind }: { kind: string }): VNode {
  const [page, setPage] = useState(0)
  const path = withQuery('/v1/console/entity-failures', { kind, page })
  const view = usePolled<EntityFailuresView>(path, 3000)
  const { deadLetters = 0, blocked = 0 } = view.data ?? {}
  const tools = Boolean(deadLetters || blocked) && (
    <>
      <Decision kind={kind} verb="retry" />
      <Decision kind={kind} verb="skip" />
    </>
  )
  return (
    <Card title="Failed messages" tools={tools}>
      <Loaded of={view}>
        {({ failures }) =>
          failures.total === 0 ? (
            deadLetters !== null && (
              <Empty title="Nothing to deal with">
                No dead letter is left, and no entity is held.
              </Empty>
            )
          ) : (
            <>
              <Table columns={['Id', 'Status', 'Since', '#Attempts', 'Message', 'Cause', '']}>
                {failures.items.map((it) => (
                  <Row key={`${it.offset} ${it.sequence} ${it.id}`} kind={kind} failure={it} />
                ))}
              </Table>
              <Pager of={failures} page={page} onPage={setPage} />
              <div class="footer">
                {plural(deadLetters, 'dead letter')} · {plural(blocked, 'blocked message')}
              </div>
            </>
          )
        }
      </Loaded>
    </Card>
  )
}

function Row({ kind, failure }: { kind: string; failure: EntityFailureView }): VNode {
  const { id, status, since, attempts, call, error, pending } = failure
  return (
    <tr>
      <td class="text">{id}</td>
      <td>
        <Badge tone={status === 'dead' ? 'bad' : 'warn'}>{STATUSES[status]}</Badge>{' '}
        {pending && <Badge tone="info">{LABELS[pending]} pending</Badge>}
      </td>
      <td>{since === undefined ? '–' : time(since)}</td>
      <td class="number">{count(attempts)}</td>
      <td class="text">{call}</td>
      <td class="text">{error}</td>
      <td>
        <div class="tools">
          <Decision kind={kind} verb="retry" failure={failure} />
          <Decision kind={kind} verb="skip" failure={failure} />
        </div>
      </td>
    </tr>
  )
}

/** Without a `failure`, for all. */
function Decision(props: { kind: string; verb: Verb; failure?: EntityFailureView }): VNode {
  const { kind, verb, failure } = props
  const command = useCommand()
  const label = failure === undefined ? `${LABELS[verb]} all` : LABELS[verb]
  const { id, offset, sequence } = failure ?? {}
  const flags = offset === undefined ? ['--blocked'] : ['--offset', offset]
  return (
    <Opener
      label={label}
      dialog={(onClose) => (
        <ActionDialog
          title={
            failure ? `${label} ${failure.call} of ${id}` : `${label} failed messages of ${kind}`
          }
          label={label}
          isDangerous={verb === 'skip'}
          command={
            id === undefined
              ? command(`entity ${verb}`, [kind], ['--all'])
              : command(`entity ${verb}`, [kind, id], flags)
          }
          run={async () => {
            const choice = failure === undefined ? { all: true } : { id, offset, sequence }
            const path = `/v1/console/entity-failures/${verb}`
            return settledText(verb, await request('POST', path, { kind, ...choice }))
          }}
          onClose={onClose}
        >
          {sequence === undefined && <p>{OF_DEAD_LETTER[verb]}</p>}
          {offset === undefined && <p>{OF_BLOCKED[verb]}</p>}
        </ActionDialog>
      )}
    />
  )
}

function settledText(verb: Verb, settled: { deadLetters: number; blocked: number }): string {
  const letters = plural(settled.deadLetters, 'dead letter')
  const parts = [
    settled.deadLetters > 0 &&
      (verb === 'retry' ? `Sent ${letters} again.` : `Skipped ${letters}.`),
    settled.blocked > 0 &&
      `Sent the order to ${verb} ${plural(settled.blocked, 'blocked message')}.`,
    (verb === 'retry' || settled.blocked > 0) &&
      'It takes effect once a process that runs the entity has taken it.',
  ]
  return parts.filter(Boolean).join(' ')
}
