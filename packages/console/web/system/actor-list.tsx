// The top actors by a column, as a list or as the tree of parents and children.

import type { ActorColumn, ActorView } from '@actorlog/runtime/actors'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useAddressed } from '../address.ts'
import { withQuery } from '../api.ts'
import { count, duration } from '../format.ts'
import { Badge, Card, Check, Empty, Loaded, Search, Table } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { actorName, threadName } from './words.ts'

const SHOWN = 10
const SHOWN_MAX = 1000
const ORDERS: Readonly<Partial<Record<ActorColumn, string>>> = {
  waiting: 'Waiting messages',
  handlerMs: 'Time in handlers',
  runningMs: 'Running time',
  handled: 'Handled messages',
  failures: 'Failures',
  children: 'Children',
}
const COLUMNS = ['Actor', 'Thread', '#Waiting', '#Handled', '#Time', '#Failures', '#Restarts']

interface Choice {
  readonly chosen: string | undefined
  readonly onChoose: (key: string) => void
}

interface RowsProps extends Choice {
  readonly query: Readonly<Record<string, string | number>>
  /** Undefined outside the tree. */
  readonly depth: number | undefined
}

export function ActorList({ worker, ...choice }: Choice & { worker: number | undefined }): VNode {
  const [by, setBy] = useAddressed('by', Object.keys(ORDERS))
  const [id, setId] = useAddressed('id')
  const [shape, setShape] = useAddressed('as', ['list', 'tree'])
  const isTree = shape === 'tree' && id === ''
  const query = {
    by,
    ...(worker !== undefined && { worker }),
    ...(id !== '' && { search: id }),
    ...(isTree && { parent: '' }),
  }
  const tools = (
    <>
      <Search label="Find an id or name/id" value={id} onValue={setId} />
      <select aria-label="Sort by" value={by} onInput={(it) => setBy(it.currentTarget.value)}>
        {Object.entries(ORDERS).map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </select>
      <Check
        label="Tree"
        value={shape === 'tree'}
        onValue={(is) => setShape(is ? 'tree' : 'list')}
      />
    </>
  )
  return (
    <Card title={worker === undefined ? 'Actors' : `Actors of ${threadName(worker)}`} tools={tools}>
      <Table columns={COLUMNS}>
        <Rows {...choice} query={query} depth={isTree ? 0 : undefined} />
      </Table>
    </Card>
  )
}

function Rows(props: RowsProps): VNode {
  const [top, setTop] = useState(SHOWN)
  const path = withQuery('/v1/system/actors', { ...props.query, top })
  const listing = usePolled<{ actors: readonly ActorView[] }>(path, 2000)
  const actors = listing.data?.actors ?? []
  const hasMore = actors.length === top && top < SHOWN_MAX
  return (
    <>
      {actors.map((actor) => (
        <Row key={actor.key} {...props} actor={actor} />
      ))}
      {(hasMore || actors.length === 0) && (
        <tr>
          <td colSpan={COLUMNS.length} style={indented(props.depth)}>
            <Loaded of={listing}>
              {() =>
                hasMore ? (
                  <button type="button" class="quiet" onClick={() => setTop(10 * top)}>
                    Show more
                  </button>
                ) : (
                  <Empty title="No actors" />
                )
              }
            </Loaded>
          </td>
        </tr>
      )}
    </>
  )
}

function Row({ actor, ...props }: RowsProps & { actor: ActorView }): VNode {
  const { depth, query } = props
  const [isOpen, setOpen] = useState(false)
  const { running, status } = actor
  return (
    <>
      <tr class={actor.key === props.chosen ? 'selected' : undefined}>
        <td class="text" style={indented(depth)}>
          <button type="button" class="plain" onClick={() => props.onChoose(actor.key)}>
            <bdi>{actorName(actor)}</bdi>
          </button>{' '}
          {depth !== undefined && actor.children > 0 && (
            <button
              type="button"
              class="badge muted"
              aria-expanded={isOpen}
              onClick={() => setOpen(!isOpen)}
            >
              {count(actor.children)} {actor.children === 1 ? 'child' : 'children'}
            </button>
          )}
          {actor.isPartition && <Badge tone="muted">partition</Badge>}
          {actor.isByKey && <Badge tone="muted">by key</Badge>}
          {actor.subscriptions !== undefined && <Badge tone="muted">subscriber</Badge>}
          {running && (
            <Badge tone="info">
              {running.message} for {duration(running.runningMs)}
            </Badge>
          )}
          {status !== 'idle' && status !== 'running' && <Badge tone="warn">{status}</Badge>}
        </td>
        <td>{threadName(actor.worker)}</td>
        <td class="number">{count(actor.waiting)}</td>
        <td class="number">{count(actor.handled)}</td>
        <td class="number">{duration(actor.handlerMs)}</td>
        <td class="number">{count(actor.failures)}</td>
        <td class="number">{count(actor.restarts)}</td>
      </tr>
      {isOpen && depth !== undefined && (
        <Rows {...props} query={{ ...query, parent: actor.key }} depth={depth + 1} />
      )}
    </>
  )
}

function indented(depth = 0): { paddingLeft: string } {
  return { paddingLeft: `${16 + 20 * depth}px` }
}
