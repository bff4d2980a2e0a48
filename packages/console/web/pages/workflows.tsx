// Workflows, and their runs by status.

import type { WorkflowRunsView, WorkflowSummary } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useAddressed } from '../address.ts'
import { withQuery } from '../api.ts'
import { count, link, time } from '../format.ts'
import { Card, Empty, Heading, Loaded, Pager, Table } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { LookupForm } from './program-parts.tsx'
import { ProgramList } from './program-tables.tsx'
import { Run } from './workflow-run.tsx'
import { STATUSES, StatusBadge } from './workflow-status.tsx'

const SHOWN = ['running', 'waiting', 'held', 'completed', 'failed', 'cancelled'] as const
/** Each answer reads a whole changelog. */
const POLL_MS = 5000

/** `name` is that of a workflow, which has no slash, or `workflow/id`. */
export function WorkflowsPage({ name }: { name?: string }): VNode {
  if (name === undefined) return <WorkflowList />
  const [workflow = '', ...id] = name.split('/')
  return id.length === 0 ? (
    <Runs workflow={workflow} />
  ) : (
    <Run workflow={workflow} id={id.join('/')} />
  )
}

function WorkflowList(): VNode {
  return (
    <ProgramList<WorkflowSummary>
      title="Workflows"
      noun="Workflow"
      path="/v1/console/workflows"
      intervalMs={POLL_MS}
      hint="One appears when a program runs a workflow() of actorlog/actors on this cluster."
      columns={SHOWN.map((it) => `#${STATUSES[it][0]}`)}
    >
      {({ counts }) =>
        SHOWN.map((it) => (
          <td key={it} class={`number ${counts[it] ? STATUSES[it][1] : 'muted'}`}>
            {count(counts[it] === undefined ? 0 : counts[it])}
          </td>
        ))
      }
    </ProgramList>
  )
}

function Runs({ workflow }: { workflow: string }): VNode {
  const [status, setStatus] = useAddressed('status', ['', ...SHOWN])
  const [page, setPage] = useState(0)
  const path = withQuery('/v1/console/workflow-runs', { workflow, page, ...(status && { status }) })
  const view = usePolled<WorkflowRunsView>(path, POLL_MS)
  const counts = view.data?.counts
  const choices = (
    <div class="segments">
      {[undefined, ...SHOWN].map((it) => (
        <button
          key={it ?? 'all'}
          type="button"
          aria-pressed={(it ?? '') === status}
          onClick={() => {
            setStatus(it ?? '')
            setPage(0)
          }}
        >
          {it === undefined
            ? 'All'
            : `${STATUSES[it][0]} ${count(counts && (counts[it] === undefined ? 0 : counts[it]))}`}
        </button>
      ))}
    </div>
  )
  return (
    <>
      <Heading title={<bdi>{workflow}</bdi>}>
        <a href={link('entities', `workflow.${workflow}`)}>Owners and backlog</a>
      </Heading>
      <Card title="Runs" tools={choices}>
        <Loaded of={view}>
          {({ runs }) =>
            runs.total === 0 ? (
              <Empty title="No such runs">
                A run is listed once a process has taken its start.
              </Empty>
            ) : (
              <>
                <Table columns={['Id', 'Status', 'Started', 'Ended', '#Steps', 'Detail']}>
                  {runs.items.map((it) => (
                    <tr key={it.id}>
                      <td class="text">
                        <a href={link('workflows', `${workflow}/${it.id}`)}>{it.id}</a>
                      </td>
                      <td>
                        <StatusBadge of={it} />
                      </td>
                      <td>{it.startedAt === undefined ? '–' : time(it.startedAt)}</td>
                      <td>{it.endedAt === undefined ? '–' : time(it.endedAt)}</td>
                      <td class="number">{count(it.stepCount)}</td>
                      <td class="text">{it.error ?? it.waitingFor}</td>
                    </tr>
                  ))}
                </Table>
                <Pager of={runs} page={page} onPage={setPage} />
              </>
            )
          }
        </Loaded>
      </Card>
      <Lookup workflow={workflow} />
    </>
  )
}

function Lookup({ workflow }: { workflow: string }): VNode {
  const [id, setId] = useState('')
  const open = (): void => {
    location.hash = link('workflows', `${workflow}/${id}`)
  }
  return (
    <Card title="Find a run">
      <LookupForm label="Id" value={id} onValue={setId} verb="Open" onSubmit={open} />
    </Card>
  )
}
