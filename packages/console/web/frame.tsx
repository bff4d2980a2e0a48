// What the console and the page of a system have around their content: the header, and the notice of a lost connection.

import type { ComponentChildren, VNode } from 'preact'
import icon from './icon.svg'
import { Badge } from './parts.tsx'
import type { Polled } from './polling.ts'
import { switchTheme } from './theme.ts'

interface FrameProps<Data> {
  /** The poll that says whether the server responds. */
  readonly of: Polled<Data>
  /** What the server is, such as 'cluster'. */
  readonly subject: string
  /** Stands between the brand and the links. */
  readonly label?: ComponentChildren
  readonly links: ComponentChildren
  readonly health: (data: Data) => VNode
  readonly children: ComponentChildren
}

export function Frame<Data>(props: FrameProps<Data>): VNode {
  const { data, error } = props.of
  const isStale = error?.status === 0 && data !== undefined
  return (
    <>
      <header>
        <span class="brand">
          <img src={icon} alt="" width={20} height={20} />
          actorlog
        </span>
        {props.label}
        <nav aria-label="Pages">{props.links}</nav>
        <span role="status">
          {error ? <Badge tone="bad">Disconnected</Badge> : data && props.health(data)}
        </span>
        <button type="button" class="quiet" onClick={switchTheme}>
          Theme
        </button>
      </header>
      {isStale && (
        <p class="notice bad" role="alert">
          The {props.subject} does not respond. This is its last known state; the console keeps
          trying.
        </p>
      )}
      <main class={isStale ? 'stale' : undefined}>{props.children}</main>
    </>
  )
}
