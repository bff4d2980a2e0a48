// What needs attention in a system, with the actor that causes it.

import type { ThreadView } from '@actorlog/runtime/actors'
import type { SystemView } from '@actorlog/stateful-system'
import type { VNode } from 'preact'
import { count, duration, plural, time } from '../format.ts'
import { Badge, Card, Table, type Tone } from '../parts.tsx'
import { actorName, handlerName, threadName } from './words.ts'

/** A shorter queue is ordinary. */
const WAITING_MIN = 1000
/** Of each kind. */
const SHOWN_MAX = 5

interface Problem {
  readonly kind: string
  readonly tone: Tone
  readonly text: string
  readonly stack?: string | undefined
}

export function Problems({ view }: { view: SystemView }): VNode | null {
  const problems = problemsOf(view)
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

function problemsOf(view: SystemView): Problem[] {
  const { reason, threads, actors, slowHandlers, programs, failures } = view
  const kinds: Problem[][] = [
    reason === undefined ? [] : [{ kind: 'Not ready', tone: 'bad', text: reason }],
    threads
      .filter(({ status }) => status === 'blocked')
      .map((it) => ({ kind: 'Blocked thread', tone: 'bad', text: blockText(it), stack: it.stack })),
    programs.flatMap(({ name, blockedKeys }) =>
      blockedKeys.keys.map(({ key, handler, error, since }) => ({
        kind: 'Blocked key',
        tone: 'bad',
        text: `'${handler}' of ${name}/${key}, since ${time(since)}${error ? `: ${error}` : ''}`,
      })),
    ),
    actors
      .filter(({ waiting }) => waiting >= WAITING_MIN)
      .map((it) => ({
        kind: 'Long mailbox',
        tone: 'warn',
        text: `${actorName(it)} on ${threadName(it.worker)} has ${count(it.waiting)} waiting messages.`,
      })),
    slowHandlers.map((it) => ({
      kind: 'Slow handler',
      tone: 'warn',
      text: `${handlerName(it)} took ${duration(it.longestMs)}. That handler has had ${plural(it.calls, 'slow call')}.`,
    })),
    failures.slice(0, 1).map((it) => ({
      kind: 'Last failure',
      tone: 'muted',
      text: `${handlerName(it)}, at ${time(it.at)}: ${it.error.split('\n', 1)[0]}`,
      stack: it.error,
    })),
  ]
  return kinds.flatMap((problems) => problems.slice(0, SHOWN_MAX))
}

function blockText({
  worker,
  blockedMs = 0,
  running,
  candidates = [],
  actors,
  whyUnread = '',
}: ThreadView): string {
  const blocked = `${threadName(worker)} has been blocked for ${duration(blockedMs)}`
  const unread =
    actors === undefined ? ` Its actors cannot be read, and are in no count. ${whyUnread}` : ''
  if (running !== undefined) return `${blocked}, in ${handlerName(running)}.${unread}`
  const open =
    candidates.length > 0 ? ` Unfinished: ${candidates.map(handlerName).join(', ')}.` : ''
  return `${blocked}.${open}${unread}`
}
