// What needs attention in a system, with the actor that causes it.

import type { ActorView, HandlerName, ThreadView } from '@actorlog/runtime/actors'
import type { SystemView } from '@actorlog/stateful-system'
import type { ComponentChildren, VNode } from 'preact'
import { count, duration, plural, time } from '../format.ts'
import { Badge, Card, Table, type Tone } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { actorLink, actorName, keyLink, threadName } from './words.ts'

/** A shorter queue is ordinary. */
const WAITING_MIN = 1000
/** Of each kind. */
const SHOWN_MAX = 5
/** A handler that has run for this long may never settle. */
const RUNNING_MS_MIN = 5000
/** An actor whose last slow call is younger comes before the others. */
const SLOW_NOW_MS = 10_000

interface Problem {
  readonly kind: string
  readonly tone: Tone
  readonly text: ComponentChildren
  readonly stack?: string | undefined
}

export function Problems({ view }: { view: SystemView }): VNode | null {
  const path = `/v1/system/actors?by=runningMs&top=${SHOWN_MAX}`
  const longest = usePolled<{ actors: readonly ActorView[] }>(path)
  const problems = problemsOf(view, longest.data?.actors ?? [])
  if (problems.length === 0) return null
  return (
    <Card>
      <Table columns={['Problem', 'Cause']}>
        {problems.map(({ kind, tone, text, stack }, at) => (
          <tr key={`${kind} ${at}`}>
            <td>
              <Badge tone={tone}>{kind}</Badge>
            </td>
            <td class="text">
              <bdi>{text}</bdi>
              {stack && (
                <details>
                  <summary>Stack</summary>
                  <pre class="state">{stack}</pre>
                </details>
              )}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  )
}

/** `longest` are the actors whose handlers have run longest. */
function problemsOf(view: SystemView, longest: readonly ActorView[]): Problem[] {
  const { reason, threads, actors, slowHandlers, programs, failures } = view
  // Entities and the keys of processors are no actors, so they have no `key`.
  const named = (actor: Parameters<typeof actorLink>[0]): VNode => {
    const program = programs.find(
      ({ kind, name }) => actor.name === (kind === 'workflow' ? `workflow.${name}` : name),
    )
    const href =
      program && actor.key === undefined ? keyLink({ ...program, id: actor.id }) : actorLink(actor)
    return <a href={href}>{actorName(actor)}</a>
  }
  const handler = (it: HandlerName): VNode => (
    <>
      '{it.message}' of {named(it)}
    </>
  )
  const isBlocked = ({ worker }: ActorView): boolean =>
    threads.some((it) => it.worker === worker && it.status === 'blocked')
  const isSlowNow = ({ lastAt }: { lastAt: number }): number =>
    Number(view.at - lastAt < SLOW_NOW_MS)
  const kinds: Problem[][] = [
    reason === undefined ? [] : [{ kind: 'Not ready', tone: 'bad', text: reason }],
    threads
      .filter(({ status }) => status === 'blocked')
      .map((it) => ({
        kind: 'Blocked thread',
        tone: 'bad',
        text: blockText(it, handler),
        stack: it.stack,
      })),
    programs.flatMap(({ kind, name, blockedKeys }) =>
      blockedKeys.keys.map(({ key, handler, error, since }) => ({
        kind: 'Blocked key',
        tone: 'bad',
        text: (
          <>
            '{handler}' of{' '}
            <a href={keyLink({ kind, name, id: key })}>{actorName({ name, id: key })}</a>, since{' '}
            {time(since)}
            {error && `: ${error}`}
          </>
        ),
      })),
    ),
    longest.flatMap(({ running, ...it }) =>
      running === undefined || running.runningMs < RUNNING_MS_MIN || isBlocked(it)
        ? []
        : {
            kind: 'Unfinished handler',
            tone: 'warn',
            text: (
              <>
                '{running.message}' of {named(it)} has run for {duration(running.runningMs)}, since{' '}
                {time(running.startedAt)}.
              </>
            ),
          },
    ),
    actors
      .filter(({ waiting }) => waiting >= WAITING_MIN)
      .map((it) => ({
        kind: 'Long mailbox',
        tone: 'warn',
        text: (
          <>
            {named(it)} on {threadName(it.worker)} has {count(it.waiting)} waiting messages.
          </>
        ),
      })),
    slowHandlers
      .toSorted((a, b) => isSlowNow(b) - isSlowNow(a) || b.calls - a.calls)
      .map((it) => ({
        kind: 'Slow handler',
        tone: 'warn',
        text: (
          <>
            {handler(it)} took {duration(it.lastMs)} at {time(it.lastAt)}. It has had{' '}
            {plural(it.calls, 'slow call')}, of up to {duration(it.longestMs)}.
          </>
        ),
      })),
    failures.slice(0, 1).map((it) => ({
      kind: 'Last failure',
      tone: 'muted',
      text: (
        <>
          {handler(it)}, at {time(it.at)}: {it.error.split('\n', 1)[0]}
        </>
      ),
      stack: it.error,
    })),
  ]
  return kinds.flatMap((problems) => problems.slice(0, SHOWN_MAX))
}

function blockText(
  { worker, blockedMs = 0, running, candidates = [], actors, whyUnread = '' }: ThreadView,
  handler: (it: HandlerName) => VNode,
): VNode {
  const blocked = `${threadName(worker)} has been blocked for ${duration(blockedMs)}`
  const unread =
    actors === undefined ? ` Its actors cannot be read, and are in no count. ${whyUnread}` : ''
  if (running !== undefined)
    return (
      <>
        {blocked}, in {handler(running)}.{unread}
      </>
    )
  const open = candidates.map((it, at) => [at === 0 ? ' Unfinished: ' : ', ', handler(it)])
  return (
    <>
      {blocked}.{open}
      {open.length > 0 && '.'}
      {unread}
    </>
  )
}
