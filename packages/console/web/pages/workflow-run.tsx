// One run of a workflow: its steps on a time line, its values, and what a person can do to it.

import type { EntityKindView, WorkflowRunView, WorkflowStepView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { ActionDialog, Opener } from '../actions.tsx'
import { ApiError, request, withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, duration, link, time } from '../format.ts'
import {
  Card,
  Command,
  Empty,
  Field,
  Heading,
  Loaded,
  Pager,
  Stats,
  Table,
  useFields,
} from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { UnownedNotice } from './unowned-notice.tsx'
import { STATUSES, StatusBadge } from './workflow-status.tsx'

interface RunName {
  workflow: string
  id: string
}

/** The times at the two ends of the time line. */
type Span = readonly [from: number, to: number]

const WHEN_TAKEN = 'It takes effect once a process that runs the workflow has taken it.'

const DECISIONS = {
  cancel: [
    'Cancel run',
    'Its running steps are aborted, and the function gets an error, so that it can compensate.',
  ],
  retry: [
    'Retry',
    'A held run is replayed, and a step in its pause is attempted now. A failed run is tried again with the code that runs now.',
  ],
} as const

export function Run({ workflow, id }: RunName): VNode {
  const [page, setPage] = useState(0)
  const view = usePolled<WorkflowRunView>(
    withQuery('/v1/console/workflow-run', { workflow, id, page }),
    2000,
  )
  const kind = usePolled<EntityKindView>(
    withQuery('/v1/console/entity-kind', { kind: `workflow.${workflow}` }),
    3000,
  )
  const command = useCommand()
  const { actions = [], awaitedSignals = [] } = view.data ?? {}
  const title = (
    <>
      <a href={link('workflows', workflow)}>{workflow}</a> / <bdi>{id}</bdi>
    </>
  )
  return (
    <>
      <Heading title={title}>
        {actions.includes('signal') && (
          <Opener
            label="Send signal"
            dialog={(onClose) => <SignalDialog {...{ workflow, id, awaitedSignals, onClose }} />}
          />
        )}
        {actions.includes('retry') && <Decision workflow={workflow} id={id} action="retry" />}
        {actions.includes('cancel') && <Decision workflow={workflow} id={id} action="cancel" />}
      </Heading>
      <UnownedNotice name={workflow} of={kind.data?.summary} />
      <Loaded of={view}>
        {(run) => (
          <>
            <Summary run={run} />
            <FailedStep run={run} page={page} onPage={setPage} />
            {run.progress !== undefined && (
              <Card title="Progress">
                <pre class="state">{run.progress}</pre>
              </Card>
            )}
            <Card title="Steps">
              {run.steps.total === 0 ? <Empty title="No steps yet" /> : <Steps run={run} />}
              <Pager of={run.steps} page={page} onPage={setPage} />
              {run.signals.length > 0 && (
                <div class="footer">Signals that it has not received: {run.signals.join(', ')}</div>
              )}
            </Card>
            {run.result !== undefined && (
              <Card title="Result">
                <pre class="state">{run.result}</pre>
              </Card>
            )}
            <Card title="Input">
              <pre class="state">{run.input}</pre>
              <div class="action">
                <Command text={command('workflow get', [workflow, id])} />
              </div>
            </Card>
          </>
        )}
      </Loaded>
    </>
  )
}

function Summary({ run }: { run: WorkflowRunView }): VNode {
  const { status, isCancelling, startedAt, endedAt, stepCount, version, error, now } = run
  const [label, tone] = STATUSES[status]
  return (
    <>
      <Stats
        items={[
          ['Status', isCancelling ? `${label}, cancelling` : label, tone],
          ['Started', startedAt === undefined ? '–' : time(startedAt)],
          [
            endedAt === undefined ? 'Open for' : 'Took',
            startedAt === undefined ? '–' : duration((endedAt ?? now) - startedAt),
          ],
          ['Steps', count(stepCount)],
          ['Version', count(version)],
        ]}
      />
      {error !== undefined && <p class={`notice ${tone}`}>{error}</p>}
      {run.warnings.map((text) => (
        <p key={text} class="notice warn">
          {text}
        </p>
      ))}
    </>
  )
}

/** The step may be on another page, or far down on this one. */
function FailedStep(props: {
  run: WorkflowRunView
  page: number
  onPage: (page: number) => void
}): VNode | null {
  const { failedStep, steps, error } = props.run
  if (failedStep === undefined) return null
  const page = Math.floor((failedStep.number - 1) / steps.pageSize)
  return (
    <p class="notice bad">
      Step {count(failedStep.number)}, <bdi>{failedStep.name}</bdi>, has failed
      {failedStep.error === error ? ' with this error.' : `: ${failedStep.error}`}{' '}
      {page !== props.page && (
        <button type="button" class="plain" onClick={() => props.onPage(page)}>
          Show its page of steps
        </button>
      )}
    </p>
  )
}

function Steps({ run: { steps, now } }: { run: WorkflowRunView }): VNode {
  const from = Math.min(...steps.items.map(({ startedAt }) => startedAt))
  const to = Math.max(from + 1, ...steps.items.map(({ endedAt }) => endedAt ?? now))
  const line = `Time line (${duration(to - from)} from ${time(from)})`
  return (
    <Table columns={['Step', 'Status', line, '#Took', '#Attempts', 'Detail']}>
      {steps.items.map((it) => (
        <Step key={`${it.type} ${it.name}`} step={it} span={[from, to]} />
      ))}
    </Table>
  )
}

function Step({ step, span }: { step: WorkflowStepView; span: Span }): VNode {
  const { type, name, status, startedAt, endedAt, dueAt, attempts, errors, error, result, child } =
    step
  const until = endedAt ?? span[1]
  return (
    <tr>
      <td class="text">
        {type !== 'step' && <span class="muted">{type} </span>}
        {name}
      </td>
      <td>
        <StatusBadge of={step} />
      </td>
      <td class="time-line">
        <div>
          <Bar
            from={startedAt}
            to={until}
            span={span}
            class={`${STATUSES[status][1]} ${type === 'step' ? '' : 'wait'}`}
          />
          {errors.map((it) => (
            <Bar
              key={it.attempt}
              from={it.startedAt}
              to={it.endedAt}
              span={span}
              class="bad attempt"
            />
          ))}
        </div>
      </td>
      <td class="number">{duration(until - startedAt)}</td>
      <td class="number">{type === 'step' ? count(attempts) : '–'}</td>
      <td class="text">
        {child && (
          <a
            href={link('workflows', `${child.workflow}/${child.id}`)}
          >{`${child.workflow}/${child.id}`}</a>
        )}
        {step.checkpoint !== undefined && <div>{`Checkpoint: ${step.checkpoint}`}</div>}
        {errors.map((it) => (
          <div key={it.attempt} class="bad">{`Attempt ${it.attempt}: ${it.error}`}</div>
        ))}
        {error !== undefined && error !== errors.at(-1)?.error && <div class="bad">{error}</div>}
        {result !== undefined && <div class="mono">{result}</div>}
        {endedAt === undefined && dueAt !== undefined && (
          <div class="muted">{`${type === 'step' ? 'Next attempt at' : 'Until'} ${time(dueAt)}`}</div>
        )}
      </td>
    </tr>
  )
}

function Bar(props: { from: number; to: number; span: Span; class: string }): VNode {
  const {
    from,
    to,
    span: [first, last],
  } = props
  const percent = (ms: number): string => `${(100 * Math.max(0, ms)) / (last - first)}%`
  const style = { left: percent(from - first), width: percent(to - from) }
  return <span class={props.class} style={style} title={`${time(from)} to ${time(to)}`} />
}

function Decision({ workflow, id, action }: RunName & { action: 'cancel' | 'retry' }): VNode {
  const command = useCommand()
  const [label, effect] = DECISIONS[action]
  return (
    <Opener
      label={label}
      dialog={(onClose) => (
        <ActionDialog
          title={`${label} ${workflow}/${id}`}
          label={label}
          isDangerous={action === 'cancel'}
          command={command(`workflow ${action}`, [workflow, id])}
          run={async () => {
            await request('POST', `/v1/console/workflow-run/${action}`, { workflow, id })
            return `Sent the order to ${action} ${workflow}/${id}. ${WHEN_TAKEN}`
          }}
          onClose={onClose}
        >
          <p>{effect}</p>
        </ActionDialog>
      )}
    />
  )
}

function SignalDialog(
  props: RunName & { awaitedSignals: readonly string[]; onClose: () => void },
): VNode {
  const { workflow, id, awaitedSignals } = props
  const command = useCommand()
  const [{ name, json }, field] = useFields({ name: awaitedSignals[0] ?? '', json: '' })
  return (
    <ActionDialog
      title={`Send a signal to ${workflow}/${id}`}
      label="Send signal"
      command={command('workflow signal', [workflow, id, name, ...(json === '' ? [] : [json])])}
      run={async () => {
        await request(
          'POST',
          '/v1/console/workflow-run/signal',
          withValue({ workflow, id, name }, json),
        )
        return `Sent the signal ${name} to ${workflow}/${id}. ${WHEN_TAKEN}`
      }}
      onClose={props.onClose}
    >
      <Field label="Name" {...field('name')} suggestions={awaitedSignals} required />
      <Field label="Value as JSON" {...field('json')} kind="lines" placeholder="true" />
    </ActionDialog>
  )
}

/** The value is sent as it was typed: parsing and printing it again would round large numbers. */
function withValue(fields: object, json: string): object | string {
  if (json === '') return fields
  try {
    JSON.parse(json)
    return `${JSON.stringify(fields).slice(0, -1)},"value":${json}}`
  } catch {
    throw new ApiError(400, 'The value is not JSON.', 'text goes between double quotes')
  }
}
