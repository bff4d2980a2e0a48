// Says that no process takes the messages of an entity, a workflow or a processor, so that an action on it has to wait.

import type { OwnershipView } from '@actorlog/console'
import type { VNode } from 'preact'
import { plural } from '../format.ts'

export function UnownedNotice(props: {
  name: string
  of: (OwnershipView & { readonly backlog?: number | null }) | undefined
}): VNode | null {
  const { owners, unowned, backlog } = props.of ?? {}
  if (!unowned) return null
  return (
    <p class="notice warn" role="status">
      No process runs {owners !== 0 && `${plural(unowned, 'partition')} of `}'
      <bdi>{props.name}</bdi>' now. What you send takes effect when one does.
      {backlog ? ` Not taken yet: ${plural(backlog, 'message')}.` : ''}
    </p>
  )
}
