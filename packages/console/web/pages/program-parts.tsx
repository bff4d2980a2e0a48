// The parts that the pages of entities, workflows and processors share: the search for one, and its state and timers.

import type { StoredView } from '@actorlog/console'
import type { ComponentChildren, VNode } from 'preact'
import { exactDuration } from '../../src/printed-values.ts'
import { time } from '../format.ts'
import { Empty, Field, Table } from '../parts.tsx'

/** The form that asks for one id or key. `children` are further buttons. */
export function LookupForm(props: {
  label: string
  placeholder?: string
  value: string
  onValue: (value: string) => void
  /** True by default. */
  required?: boolean
  verb: string
  onSubmit: () => void
  children?: ComponentChildren
}): VNode {
  const { verb, onSubmit, children, ...field } = props
  const submit = (event: Event): void => {
    event.preventDefault()
    onSubmit()
  }
  return (
    <form class="action" onSubmit={submit}>
      <div class="row">
        <Field required {...field} />
        <button type="submit">{verb}</button>
        {children}
      </div>
    </form>
  )
}

/** `children` say why there may be no state. */
export function Stored({ of, children }: { of: StoredView; children: string }): VNode {
  const { state, timers, timerCount } = of
  return (
    <>
      {state === undefined ? (
        <Empty title="No state">{children}</Empty>
      ) : (
        <pre class="state">{state}</pre>
      )}
      {timerCount > 0 && (
        <Table columns={['Timer', 'Due', 'Every', 'Message']}>
          {timers.map((it) => (
            <tr key={it.name}>
              <td class="text">{it.name}</td>
              <td>{time(it.dueAt)}</td>
              <td class="text">{scheduleOf(it)}</td>
              <td class="text">{`${it.message}(${it.args})`}</td>
            </tr>
          ))}
        </Table>
      )}
    </>
  )
}

function scheduleOf({ schedule, intervalMs, skipMissed }: StoredView['timers'][number]): string {
  if (intervalMs === undefined) return schedule ?? '–'
  return `${exactDuration(intervalMs)}${skipMissed ? ', skips missed' : ''}`
}
