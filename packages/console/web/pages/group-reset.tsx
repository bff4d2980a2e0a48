// The dialog that moves a group's offsets, after showing what that does to each partition.

import type { Offset, SeekView } from '@actorlog/console'
import type { VNode } from 'preact'
import { ActionDialog } from '../actions.tsx'
import { request } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { atMost, count, plural } from '../format.ts'
import { Field, Loaded, Table, useFields } from '../parts.tsx'
import { useLoaded } from '../polling.ts'

const PATH = '/v1/console/group/seek'
const ROWS_MAX = 200

export function Reset(props: {
  group: string
  topics: readonly string[]
  /** The number of the group's partitions without a commit. */
  uncommitted?: number | undefined
  /** The partition whose row has opened the dialog. */
  only?: {
    readonly topic: string
    readonly partition: number
    readonly committed: Offset | undefined
  }
  onClose: () => void
}): VNode {
  const { group, only } = props
  const [form, field] = useFields({
    topic: only?.topic ?? '',
    partitions: String(only?.partition ?? ''),
    to: only ? 'Offset' : 'Start',
    offset: String(only?.committed ?? 0),
    shift: '1',
    time: '',
  })
  const date = new Date(form.time)
  const places: Record<string, [isValid: boolean, to: unknown, ...flags: string[]]> = {
    End: [true, 'latest', '--to', 'end'],
    Offset: [/^\d+$/.test(form.offset), { offset: form.offset }, '--to-offset', form.offset],
    Shift: [/^[+-]?\d+$/.test(form.shift), { shift: Number(form.shift) }, '--shift-by', form.shift],
    Time: [form.time !== '', { timestamp: date.getTime() }, '--to', date.toJSON() ?? 'TIME'],
  }
  const [hasPlace, to, ...flags] = places[form.to] ?? [true, 'earliest', '--to', 'start']
  const listed = form.partitions.replaceAll(' ', '')
  const isValid = hasPlace && /^(\d+(,\d+)*)?$/.test(form.partitions.trim().replace(/ *, */g, ','))
  const body = {
    group,
    to,
    topic: form.topic || undefined,
    partitions: listed ? listed.split(',').map(Number) : undefined,
  }
  const preview = useLoaded<SeekView | undefined>(
    JSON.stringify([body, isValid]),
    async () =>
      isValid
        ? await request('POST', PATH, { ...body, allPartitions: true, dryRun: true })
        : undefined,
    2000,
  )
  // Exactly what the preview shows, even if the logs have grown since.
  const offsets = preview.data?.moves.map(({ topic, partition, to }) => ({
    topic,
    partition,
    offset: String(to),
  }))
  const command = useCommand()(
    'group seek',
    [group],
    [
      ...flags,
      ...(form.topic ? ['--topics', form.topic] : []),
      ...(listed ? ['--partitions', listed] : []),
      '--execute',
    ],
  )
  return (
    <ActionDialog
      title="Reset offsets"
      label="Reset"
      isDangerous
      isDisabled={
        preview.data === undefined || preview.error !== undefined || 'unavailable' in preview.data
      }
      onClose={props.onClose}
      command={command}
      run={async () => {
        const { partitions } = await request<SeekView>('POST', PATH, { group, to: { offsets } })
        return `Moved the group ${group} in ${plural(partitions, 'partition')}.`
      }}
    >
      <div class="row">
        <Field
          label="Topic"
          placeholder="all with a commit"
          suggestions={props.topics}
          {...field('topic')}
        />
        <Field label="Partitions" placeholder="all, or 0,2" {...field('partitions')} />
      </div>
      <div class="row">
        <Field
          label="Move to"
          choices={['Start', 'End', 'Offset', 'Shift', 'Time']}
          {...field('to')}
        />
        {form.to === 'Offset' && (
          <Field label="Offset" kind="number" required {...field('offset')} />
        )}
        {form.to === 'Shift' && (
          <Field label="By offsets, back with -" kind="signed" required {...field('shift')} />
        )}
        {form.to === 'Time' && (
          <Field
            label="Local time"
            kind="time"
            placeholder="14:05:09"
            required
            {...field('time')}
          />
        )}
      </div>
      {form.topic === '' && Boolean(props.uncommitted) && (
        <p class="notice warn">
          Partitions without a commit stay as they are. To move them too, enter their topic.
        </p>
      )}
      {isValid ? (
        <Loaded of={preview.error ? { error: preview.error } : preview}>
          {(it) => it && <Preview of={it} />}
        </Loaded>
      ) : (
        <p>Enter where to move, and partitions as numbers with commas, to see what will change.</p>
      )}
    </ActionDialog>
  )
}

function Preview({ of }: { of: SeekView }): VNode {
  const { moves, warnings } = of
  const total = (name: 'skipped' | 'readAgain'): string => {
    const moving = moves.filter((it) => Number(it[name]) > 0)
    const sum = moving.reduce((all, it) => all + BigInt(it[name] ?? 0), 0n)
    return `${moving.some((it) => it.isUpperBound) ? 'up to ' : ''}${count(sum)} record${sum === 1n ? '' : 's'}`
  }
  const skips = moves.some((it) => Number(it.skipped) > 0)
  return (
    <>
      {warnings.length > 0 && <p class="notice warn">{warnings.join('; ')}.</p>}
      <div class="preview">
        <Table columns={['Topic', '#Partition', '#Now', '#New', '#Skipped', '#Read again']}>
          {moves.slice(0, ROWS_MAX).map((it) => (
            <tr key={`${it.topic}/${it.partition}`}>
              <td class="text">{it.topic}</td>
              <td class="number">{it.partition}</td>
              <td class="number">{count(it.from)}</td>
              <td class="number">{count(it.to)}</td>
              <td class={it.skipped ? 'number bad' : 'number'}>
                {atMost(it.skipped, it.isUpperBound && !!it.skipped)}
              </td>
              <td class="number">{atMost(it.readAgain, it.isUpperBound && !!it.readAgain)}</td>
            </tr>
          ))}
        </Table>
      </div>
      {'unavailable' in of ? (
        <p>The total is unknown. To move the group, choose partitions that have a leader.</p>
      ) : (
        <p class={skips ? 'bad' : undefined} role="status">
          In {plural(moves.length, 'partition')}, {total('skipped')} will be skipped, and{' '}
          {total('readAgain')} read again.
          {moves.length > ROWS_MAX && ` The table has the first ${ROWS_MAX}.`}
        </p>
      )}
    </>
  )
}
