// One thread on a page of actors. A click chooses it.

import type { ComponentChildren, VNode } from 'preact'
import { Badge } from './parts.tsx'

export function ThreadCard(props: {
  name: string
  status: string
  /** How much of its bar is filled, from 0 to 1. */
  share: number
  isChosen: boolean
  onChoose: () => void
  children: ComponentChildren
}): VNode {
  const { status } = props
  return (
    <button type="button" aria-pressed={props.isChosen} onClick={props.onChoose}>
      <span class="row">
        <strong class="grow">{props.name}</strong>
        <Badge tone={status === 'running' ? 'good' : status === 'down' ? 'bad' : 'warn'}>
          {status}
        </Badge>
      </span>
      <span class="muted">{props.children}</span>
      <span class="bar">
        <span style={{ width: `${props.share * 100}%` }} />
      </span>
    </button>
  )
}
