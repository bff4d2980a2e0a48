// A search of a topic: its progress, its matches as they are found, and what it has covered.

import type { RecordView, SearchUpdate } from '@actorlog/console'
import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { type ApiError, apiErrorOf, requestLines } from '../api.ts'
import { count, plural, time } from '../format.ts'
import { type Form, TAIL_MAX } from './record-query.ts'

const FOLLOW_MS = 1000

/** The sum of a search's requests so far. */
export interface Search {
  readonly data?: SearchUpdate
  readonly error?: ApiError
  readonly stop: () => void
  readonly resume: () => void
}

/** Starts over when `body` or `attempt` changes; without a body it does nothing. While `follows`, it then searches what is added. */
export function useSearch(
  body: string | undefined,
  attempt: number,
  keepsNewest: boolean,
  follows: boolean,
): Search {
  const [state, setState] = useState<Search & { body: string }>()
  const isFollowing = useRef(follows)
  isFollowing.current = follows
  useEffect(() => {
    if (body === undefined) return
    let data: SearchUpdate | undefined
    let running = new AbortController()
    let timer: number | undefined
    const show = (error?: ApiError): void =>
      setState({ body, data, error, stop, resume: () => void run(false) })
    const stop = (): void => {
      running.abort()
      data &&= { ...data, state: 'stopped' }
      show()
    }
    const run = async (isFollowUp: boolean): Promise<void> => {
      clearTimeout(timer)
      running.abort()
      running = new AbortController()
      const { signal } = running
      const before = data
      let isTopicMissing = false
      try {
        const request = {
          ...JSON.parse(body),
          ...(before && { cursor: before.cursor, topicId: before.topicId }),
        }
        const isIdle = isFollowUp && (!isFollowing.current || document.hidden)
        const lines = isIdle
          ? []
          : requestLines<SearchUpdate>('/v1/console/records/search', request, signal)
        for await (const update of lines) {
          if (signal.aborted) return
          const records = [...(data?.records ?? []), ...update.records].sort(byTime)
          data = {
            ...update,
            // The short searches for new records show no progress.
            state:
              isFollowUp && before && update.state === 'searching' ? before.state : update.state,
            records: keepsNewest ? records.slice(-TAIL_MAX) : records,
            scanned: (before?.scanned ?? 0) + update.scanned,
            matched: (before?.matched ?? 0) + update.matched,
            offsets: (before ? before.offsets - before.offsetsLeft : 0) + update.offsets,
            unparsed: (before?.unparsed ?? 0) + update.unparsed,
          }
          show()
        }
      } catch (cause) {
        if (signal.aborted) return
        if (data?.state === 'searching') data = { ...data, state: 'stopped' }
        isTopicMissing = data === undefined && apiErrorOf(cause).status === 404
        show(apiErrorOf(cause))
      }
      const isDone = data?.state === 'complete' || data?.state === 'partial'
      if ((isDone || isTopicMissing) && !signal.aborted) timer = setTimeout(run, FOLLOW_MS, isDone)
    }
    void run(false)
    return () => {
      clearTimeout(timer)
      running.abort()
    }
  }, [body, attempt])
  return state && state.body === body ? state : { stop: () => {}, resume: () => {} }
}

function byTime(a: RecordView, b: RecordView): number {
  return (
    Number(a.timestamp) - Number(b.timestamp) ||
    a.partition - b.partition ||
    Number(a.offset) - Number(b.offset)
  )
}

/** How far the search has come, and what it covers. */
export function SearchStatus({
  search,
  form,
  isLaterPage,
}: {
  search: Search
  form: Form
  isLaterPage: boolean
}): VNode | null {
  const { data, stop, resume } = search
  if (data === undefined) return null
  const { state, scanned, matched, offsets, offsetsLeft, partitions, records } = data
  const share = offsets === 0 ? 1 : 1 - offsetsLeft / offsets
  const percent = `${Math.floor(share * 100)} %`
  const starts: Record<string, string> = {
    Offset: `offset ${count(form.offset || 0)}`,
    Time: time(new Date(form.time).getTime()),
  }
  const where =
    form.partition === '' ? plural(partitions, 'partition') : `partition ${form.partition}`
  const isNewest = form.from === 'Newest'
  const from =
    isLaterPage && !isNewest ? 'the end of the page before' : (starts[form.from] ?? 'the start')
  const before =
    form.until === '' ? '' : `, for records before ${time(new Date(form.until).getTime())}`
  const older = isLaterPage && isNewest ? ', for matches older than the page before' : ''
  const scope = `${where} of ${form.topic}, from ${from} to the end${before}${older}`
  const found = `${count(matched)} of ${plural(scanned, 'record')} match${matched === 1 ? 'es' : ''}`
  const texts = {
    searching: `Searching ${scope}: ${percent}. So far ${found}.`,
    stopped: `Stopped at ${percent}; the rest was not searched. So far ${found}.`,
    full: `This page is full at ${percent}: ${found}. Next searches further.`,
    partial: `Searched only ${scope}: ${found}.`,
    complete: `Searched ${scope}: ${found}.`,
  }
  return (
    <div class="search-status">
      <span role="status">
        {texts[state]}
        {partitions > 1 &&
          (state === 'full' || (isLaterPage && !isNewest)) &&
          ' Pages follow the order of reading, so a later page may have earlier times.'}
        {data.unparsed > 0 && ` The filter could not parse ${plural(data.unparsed, 'record')}.`}
        {matched > records.length &&
          ` The newest ${records.length} are shown; Older has the others.`}
      </span>
      {state === 'searching' && <progress value={share} aria-label="Progress of the search" />}
      {state === 'searching' && (
        <button type="button" onClick={stop}>
          Stop
        </button>
      )}
      {state === 'stopped' && (
        <button type="button" onClick={resume}>
          Search further
        </button>
      )}
    </div>
  )
}
