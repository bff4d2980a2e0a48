// Access: the ACLs, the users and the quotas.

import type { AclView, Page, QuotaView, UserView } from '@actorlog/console'
import type { ComponentChildren, VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useAddressed } from '../address.ts'
import { withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { Badge, Card, Command, Heading, Loaded, Pager, Search, Table } from '../parts.tsx'
import { usePolled } from '../polling.ts'

export function AccessPage(): VNode {
  const [search, setSearch] = useAddressed('search')
  const who = (name: string | null | undefined): string =>
    name === null ? '<default>' : (name ?? '–')
  return (
    <>
      <Heading title="Access">
        <Search label="Search names" value={search} onValue={setSearch} />
      </Heading>
      <List<AclView>
        title="ACLs"
        noun="acl"
        search={search}
        columns={['Principal', 'Permission', 'Operation', 'Type', 'Name', 'Pattern', 'Host']}
        rowsOf={(it) => [
          [
            it.principal,
            <Badge key="permission" tone={it.permission === 'deny' ? 'bad' : 'good'}>
              {it.permission}
            </Badge>,
            ...[it.operation, it.resourceType, it.resourceName, it.pattern, it.host],
          ],
        ]}
      />
      <List<UserView>
        title="Users"
        noun="user"
        search={search}
        columns={['User', 'Mechanism', 'Iterations']}
        rowsOf={({ user, credentials }) =>
          credentials.map((it) => [user, it.mechanism, it.iterations])
        }
      />
      <List<QuotaView>
        title="Quotas"
        noun="quota"
        search={search}
        columns={['User', 'Client id', 'Address', 'Quota', 'Value']}
        rowsOf={({ entity: { user, clientId, ip }, values }) =>
          Object.entries(values).map(([name, value]) => [
            who(user),
            who(clientId),
            who(ip),
            name,
            value.toLocaleString('en-US', { maximumFractionDigits: 6 }),
          ])
        }
      />
    </>
  )
}

function List<Item>(props: {
  title: string
  noun: string
  search: string
  columns: readonly string[]
  rowsOf: (item: Item) => ComponentChildren[][]
}): VNode {
  const { noun, search } = props
  const [page, setPage] = useState(0)
  const list = usePolled<Page<Item>>(withQuery(`/v1/console/${noun}s`, { search, page }), 5000)
  return (
    <Card title={props.title}>
      {list.error?.code === 'SECURITY_DISABLED' ? (
        <p>This cluster has no authorizer, so every client may do everything.</p>
      ) : (
        <Loaded of={list}>
          {(shown) =>
            shown.total === 0 ? (
              <p>{search ? 'None matches.' : 'None.'}</p>
            ) : (
              <>
                <Table columns={props.columns}>
                  {shown.items.flatMap(props.rowsOf).map((cells, row) => (
                    <tr key={row}>
                      {cells.map((cell, at) => (
                        <td key={at} class="text narrow">
                          {cell}
                        </td>
                      ))}
                    </tr>
                  ))}
                </Table>
                <Pager of={shown} page={page} onPage={setPage} />
              </>
            )
          }
        </Loaded>
      )}
      <div class="action">
        <Command text={useCommand()(`${noun} list`)} />
      </div>
    </Card>
  )
}
