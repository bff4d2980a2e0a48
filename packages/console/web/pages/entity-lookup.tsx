// The ids of a kind, and one entity to read or delete. Neither is read unasked, since that scans the changelog.

import type { EntityView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { ActionDialog, Opener } from '../actions.tsx'
import { useAddressed } from '../address.ts'
import { request, withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { plural, time } from '../format.ts'
import { Card, Command, Empty, Loaded } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { LookupForm, Stored } from './program-parts.tsx'

const POLL_MS = 3000

export function Lookup({ kind }: { kind: string }): VNode {
  const [shownId, setShownId] = useAddressed('id')
  const [typed, setTyped] = useState(shownId)
  const [reads, setReads] = useState(0)
  const [listed, setListed] = useState<{ prefix: string; nth: number }>()
  const command = useCommand()
  const read = (id: string): void => {
    setShownId(id)
    setReads(reads + 1)
  }
  const list = (): void => setListed({ prefix: typed, nth: (listed?.nth ?? 0) + 1 })
  return (
    <Card title="Find an entity">
      <LookupForm
        label="Id"
        placeholder="or its beginning, to list"
        value={typed}
        onValue={setTyped}
        verb="Read"
        onSubmit={() => read(typed)}
      >
        <button type="button" onClick={list}>
          List ids
        </button>
      </LookupForm>
      {listed && (
        <Ids key={`ids ${listed.nth}`} kind={kind} prefix={listed.prefix} onChoose={read} />
      )}
      {shownId !== '' && (
        <>
          <div class="action">
            <Command text={command('entity get', [kind, shownId])} />
          </div>
          <Entity key={reads} kind={kind} id={shownId} />
        </>
      )}
    </Card>
  )
}

function Ids(props: { kind: string; prefix: string; onChoose: (id: string) => void }): VNode {
  const { kind, prefix } = props
  // The `after` of each page up to the one that is shown.
  const [afters, setAfters] = useState([''])
  const path = withQuery('/v1/console/entity-ids', { kind, prefix, after: afters.at(-1) ?? '' })
  const page = usePolled<{ ids: string[]; next?: string }>(path, Infinity)
  return (
    <Loaded of={page}>
      {({ ids, next }) => (
        <>
          {ids.length === 0 && <Empty title="No ids">Nothing is stored for such an id.</Empty>}
          <div class="ids">
            {ids.map((id) => (
              <button key={id} type="button" onClick={() => props.onChoose(id)}>
                <bdi>{id}</bdi>
              </button>
            ))}
          </div>
          <div class="footer">
            <span>
              Page {afters.length} · {plural(ids.length, 'id')}
            </span>
            <button
              type="button"
              disabled={afters.length === 1}
              onClick={() => setAfters(afters.slice(0, -1))}
            >
              Previous ids
            </button>
            <button
              type="button"
              disabled={next === undefined}
              onClick={() => setAfters([...afters, next ?? ''])}
            >
              Next ids
            </button>
          </div>
        </>
      )}
    </Loaded>
  )
}

function Entity({ kind, id }: { kind: string; id: string }): VNode {
  const command = useCommand()
  const entity = usePolled<EntityView>(withQuery('/v1/console/entity', { kind, id }), POLL_MS)
  const remove = async (): Promise<string> => {
    const body = { kind, id }
    const { done } = await request<{ done: boolean }>('POST', '/v1/console/entity/delete', body)
    return done
      ? `Deleted ${kind}/${id}.`
      : `${kind}/${id} will be deleted once a process has handled its earlier messages.`
  }
  return (
    <Loaded of={entity}>
      {({ state, timers, timerCount, partition, waiting, readAt }) => (
        <>
          <Stored of={{ state, timers, timerCount }}>
            No message has changed it yet, or it was deleted.
          </Stored>
          <div class="footer">
            <span>
              Partition {partition} · {plural(timerCount, 'timer')} ·{' '}
              {plural(waiting, 'waiting message')} · Read at {time(readAt)}
            </span>
            {(state !== undefined || timerCount + waiting > 0) && (
              <Opener
                label="Delete"
                class="danger"
                dialog={(onClose) => (
                  <ActionDialog
                    title={`Delete ${kind}/${id}`}
                    label="Delete"
                    isDangerous
                    command={command('entity delete', [kind, id])}
                    run={remove}
                    onClose={onClose}
                  >
                    <p>
                      Its state and timers are deleted for good, after its earlier messages. Those
                      that are held or would be retried become dead letters.
                    </p>
                  </ActionDialog>
                )}
              />
            )}
          </div>
        </>
      )}
    </Loaded>
  )
}
