// The dialog that produces one record.

import type { Page } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { ActionDialog } from '../actions.tsx'
import { request, withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { expectHeaders, pairsOf, shellWord } from '../format.ts'
import { Check, Field, useFields } from '../parts.tsx'
import { useLoaded } from '../polling.ts'

export function Produce({
  topic,
  onClose,
  onSent,
}: {
  topic: string
  onClose: () => void
  onSent: () => void
}): VNode {
  const [form, field] = useFields({ key: '', value: '', headers: '', partition: '' })
  const [isTombstone, setTombstone] = useState(false)
  const search = `${topic}-`
  const subjects = useLoaded<Page<string> | undefined>(
    search,
    // Without a registry that answers, there are no subjects to offer.
    () =>
      request<Page<string>>('GET', withQuery('/v1/console/subjects', { search })).catch(
        () => undefined,
      ),
    Infinity,
  ).data?.items
  const [typed, setTyped] = useState<{ key?: string; value?: string }>({})
  const subjectOf = (part: 'key' | 'value'): string | undefined =>
    (typed[part] ?? subjects?.find((it) => it === search + part)) || undefined
  const [keySubject, valueSubject] = [subjectOf('key'), subjectOf('value')]
  const headers = pairsOf(form.headers)
  const record = {
    key: form.key || null,
    value: isTombstone ? null : form.value,
    partition: form.partition ? Number(form.partition) : undefined,
  }
  const line = valueSubject ? record.value?.replace(/\s*[\r\n]\s*/g, ' ') : record.value
  // -H ends a name at its first colon.
  const isOneLine = /^[^\r\n]+$/.test(line ?? '') && !headers.some(([name]) => name.includes(':'))
  const input = isOneLine
    ? (line ?? '')
    : JSON.stringify({
        key: record.key,
        value: record.value,
        headers: headers.length === 0 ? undefined : headers.map(([key, value]) => ({ key, value })),
      })
  const flags = [
    ...(isOneLine ? (form.key ? ['-k', form.key] : []) : ['--ndjson']),
    ...(keySubject ? ['--key-schema', keySubject] : []),
    ...(valueSubject ? ['--schema', valueSubject] : []),
    ...(form.partition ? ['-p', form.partition] : []),
    ...(isOneLine ? headers : []).flatMap((pair) => ['-H', pair.join(':')]),
  ]
  const command = `printf '%s\\n' ${shellWord(input)} | ${useCommand()('produce', [topic], flags)}`
  const run = async (): Promise<void> => {
    expectHeaders(form.headers)
    await request('POST', '/v1/console/records', {
      topic,
      ...record,
      headers,
      keySubject,
      valueSubject,
    })
    onSent()
  }
  return (
    <ActionDialog
      title="Produce a record"
      label="Send"
      onClose={onClose}
      command={command}
      run={run}
    >
      <div class="row">
        <Field label="Key" placeholder="none" {...field('key')} />
        <Field label="Partition" kind="number" placeholder="by key" {...field('partition')} />
      </div>
      {subjects && (
        <div class="row">
          {(['key', 'value'] as const).map((part) => (
            <Field
              key={part}
              label={`Subject of the ${part}`}
              placeholder="none"
              suggestions={subjects}
              value={subjectOf(part) ?? ''}
              onValue={(it) => setTyped({ ...typed, [part]: it })}
            />
          ))}
        </div>
      )}
      {!isTombstone && <Field label="Value" kind="lines" {...field('value')} />}
      <Check label="Tombstone (null value)" value={isTombstone} onValue={setTombstone} />
      <Field
        label="Headers, one per line"
        kind="lines"
        placeholder="name=value"
        {...field('headers')}
      />
    </ActionDialog>
  )
}
