// The tables that the pages of entities, workflows and processors share: all programs of a type, and one's partitions.

import type { OwnershipView, OwnerView, Page } from '@actorlog/console'
import type { ComponentChildren, VNode } from 'preact'
import { useState } from 'preact/hooks'
import { withQuery } from '../api.ts'
import { count, link, plural } from '../format.ts'
import { Badge, Card, Empty, Heading, Loaded, Pager, Table } from '../parts.tsx'
import { usePolled } from '../polling.ts'

/** The columns that differ between the types, as for `Table`, and a row's cells for them. */
interface Columns<Item> {
  readonly columns: readonly string[]
  readonly children: (item: Item) => ComponentChildren
}

interface ListProps<Item> extends Columns<Item> {
  /** That of the page, which also is its address. */
  readonly title: string
  /** The title of the first column, which has the names. */
  readonly noun: string
  readonly path: string
  readonly intervalMs?: number
  /** When the first one appears. */
  readonly hint: string
}

interface PartitionsProps<Item> extends Columns<Item> {
  readonly of: Page<Item>
  readonly page: number
  readonly onPage: (page: number) => void
}

/** The columns of `OwnershipCells`. */
export const OWNERSHIP = ['Owners', '#Partitions']

export function ProgramList<Item extends { readonly name: string }>(props: ListProps<Item>): VNode {
  const { title, noun, path, intervalMs = 3000, hint, columns, children } = props
  const [page, setPage] = useState(0)
  const all = usePolled<Page<Item>>(withQuery(path, { page }), intervalMs)
  const address = title.toLowerCase()
  return (
    <>
      <Heading title={title} />
      <Card>
        <Loaded of={all}>
          {(shown) =>
            shown.total === 0 ? (
              <Empty title={`No ${address} yet`}>{hint}</Empty>
            ) : (
              <>
                <Table columns={[noun, ...columns]}>
                  {shown.items.map((it) => (
                    <tr key={it.name}>
                      <td class="text">
                        <a href={link(address, it.name)}>{it.name}</a>
                      </td>
                      {children(it)}
                    </tr>
                  ))}
                </Table>
                <Pager of={shown} page={page} onPage={setPage} />
              </>
            )
          }
        </Loaded>
      </Card>
    </>
  )
}

export function OwnershipCells({ of }: { of: OwnershipView }): VNode {
  return (
    <>
      <td>
        <Badge tone={of.unowned === 0 ? 'good' : 'warn'}>{ownersText(of)}</Badge>
      </td>
      <td class="number">{count(of.partitions)}</td>
    </>
  )
}

function ownersText({ owners, unowned }: OwnershipView): string {
  if (owners === null) return 'Unknown'
  if (owners === 0) return 'Not running'
  const running = plural(owners, 'owner')
  return unowned === 0 ? running : `${running}, ${plural(unowned, 'partition')} without`
}

export function Partitions<Item extends { readonly partition: number; readonly owner?: OwnerView }>(
  props: PartitionsProps<Item>,
): VNode {
  const { columns, children, ...paging } = props
  return (
    <Card title="Partitions">
      <Table columns={['#Partition', ...columns, 'Host', 'Owner']}>
        {paging.of.items.map((it) => (
          <tr key={it.partition}>
            <td class="number">{it.partition}</td>
            {children(it)}
            <td>{it.owner?.host ?? '–'}</td>
            <td class="text">
              {it.owner?.memberId ?? (
                <Badge tone="warn">{it.owner === null ? 'Unknown' : 'None'}</Badge>
              )}
            </td>
          </tr>
        ))}
      </Table>
      <Pager {...paging} />
    </Card>
  )
}
