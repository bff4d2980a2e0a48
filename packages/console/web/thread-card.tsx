// One thread on a page of actors. A click chooses it.

import type { ComponentChildren, VNode } from 'preact'
import { Badge, type Tone } from './parts.tsx'

/** A pool's thread that waits for a job is no problem. */
const TONES: Readonly<Record<string, Tone>> = {
  running: 'good',
  down: 'bad',
  stopped: 'muted',
  starting: 'info',
}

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
        <Badge tone={TONES[status] ?? 'warn'}>{status}</Badge>
      </span>
      <span class="muted">{props.children}</span>
      <span class="bar">
        <span style={{ width: `${props.share * 100}%` }} />
      </span>
    </button>
  )
}
