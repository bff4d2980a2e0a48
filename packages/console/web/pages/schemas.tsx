// Schemas: the subjects of the registry, their versions, and the differences between two of them.

import type { Page, SubjectView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useAddressed } from '../address.ts'
import { withQuery } from '../api.ts'
import { link } from '../format.ts'
import { lineDifferences } from '../line-differences.ts'
import { Card, Empty, Field, Heading, Loaded, Pager, Search, Stats, Table } from '../parts.tsx'
import { type Polled, usePolled } from '../polling.ts'

const LINES_MAX = 5_000

export function SchemasPage({ name }: { name?: string }): VNode {
  return name === undefined ? <SubjectList /> : <Subject subject={name} />
}

function SubjectList(): VNode {
  const [search, setSearch] = useAddressed('search')
  const [page, setPage] = useState(0)
  const subjects = usePolled<Page<string>>(
    withQuery('/v1/console/subjects', { search, page }),
    3000,
  )
  return (
    <>
      <Heading title="Schemas">
        <Search label="Search subjects" value={search} onValue={setSearch} />
      </Heading>
      <Card>
        {subjects.error?.status === 404 ? (
          <Empty title={subjects.error.message}>{subjects.error.hint}</Empty>
        ) : (
          <Loaded of={subjects}>
            {(shown) =>
              shown.total === 0 ? (
                <Empty title={search ? 'No subject matches' : 'No subjects yet'}>
                  {!search &&
                    'A subject appears when a serializer or actorlog schema create registers a schema.'}
                </Empty>
              ) : (
                <>
                  <Table columns={['Subject']}>
                    {shown.items.map((it) => (
                      <tr key={it}>
                        <td class="text">
                          <a href={link('schemas', it)}>{it}</a>
                        </td>
                      </tr>
                    ))}
                  </Table>
                  <Pager of={shown} page={page} onPage={setPage} />
                </>
              )
            }
          </Loaded>
        )}
      </Card>
    </>
  )
}

function useVersion(subject: string, version: string): Polled<SubjectView> {
  return usePolled(withQuery('/v1/console/subject', { subject, version }), 5000)
}

function Subject({ subject }: { subject: string }): VNode {
  const [version, setVersion] = useAddressed('version')
  const [compared, setCompared] = useAddressed('compared')
  const choose = (nextVersion: string, nextCompared: string): void => {
    setVersion(nextVersion)
    setCompared(nextCompared)
  }
  return (
    <>
      <Heading title={<bdi>{subject}</bdi>} />
      <Loaded of={useVersion(subject, version || '0')}>
        {(shown) => <Version shown={shown} compared={compared} onChoose={choose} />}
      </Loaded>
    </>
  )
}

/** Without `compared`, it is compared with the version before it. */
function Version({
  shown,
  compared,
  onChoose,
}: {
  shown: SubjectView
  compared: string
  onChoose: (version: string, compared: string) => void
}): VNode {
  const { subject, version, versions } = shown
  const base = compared || String(versions.findLast((it) => it < version) ?? version)
  const choices = versions.map(String)
  return (
    <>
      <Stats
        items={[
          ['Format', shown.schemaType],
          ['Id', String(shown.id)],
          ['Versions', String(versions.length)],
          ['Compatibility', shown.compatibility],
        ]}
      />
      <Card>
        <form class="action">
          <div class="row">
            <Field
              label="Version"
              choices={choices}
              value={String(version)}
              onValue={(it) => onChoose(it, '')}
            />
            <Field
              label="Compared with"
              choices={choices}
              value={base}
              onValue={(it) => onChoose(String(version), it)}
            />
          </div>
        </form>
        <Loaded of={useVersion(subject, base)}>
          {(other) => <Differences before={other} after={shown} />}
        </Loaded>
      </Card>
    </>
  )
}

function Differences({ before, after }: { before: SubjectView; after: SubjectView }): VNode {
  const textOf = ({ references, schema }: SubjectView): string =>
    references.map((it) => `// ${it.name} is version ${it.version} of ${it.subject}\n`).join('') +
    schema
  const lines = lineDifferences(textOf(before), textOf(after))
  return (
    <pre class="differences">
      {lines.slice(0, LINES_MAX).map(([sign, text], at) => {
        const Tag = ({ '+': 'ins', '-': 'del', ' ': 'span' } as const)[sign]
        return <Tag key={at}>{`${sign} ${text}`}</Tag>
      })}
      {lines.length > LINES_MAX && <span>… actorlog schema get prints the rest</span>}
    </pre>
  )
}
