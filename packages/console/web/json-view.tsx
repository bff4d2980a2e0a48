// Bytes on a page: JSON with colors, folding and decoded escapes, and anything else as text or in hexadecimal.

import type { Bytes } from '@actorlog/console'
import type { ComponentChildren, VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { linesWithEscapes } from '../src/escapes.ts'
import { indentOf, isJson, type JsonToken, jsonLines, jsonTokens } from '../src/json-text.ts'
import { bytesText } from './bytes.ts'
import { plural } from './format.ts'

/** At most `max` characters of the bytes; `isWide` allows several lines. */
export function BytesView(props: {
  bytes: Bytes
  view: string
  max: number
  isWide?: boolean
}): VNode {
  const { bytes, view, max, isWide = false } = props
  // The same nodes again are not compared, which a page that follows new records would do each second.
  return useMemo(() => {
    if (view !== 'JSON' || typeof bytes !== 'string' || !isJson(bytes, max))
      return <>{bytesText(bytes, view, max, isWide)}</>
    const json = bytes.slice(0, max)
    return (
      <>
        {isWide ? <Folding key={json} json={json} /> : colored(jsonTokens(json))}
        {bytes.length > max && '…'}
      </>
    )
  }, [bytes, view, max, isWide])
}

function colored(tokens: readonly JsonToken[]): ComponentChildren {
  return tokens.map(({ kind, text }, at) =>
    kind === 'plain' ? (
      linesWithEscapes(text)
    ) : (
      <span key={at} class={`json-${kind}`}>
        {linesWithEscapes(text)}
      </span>
    ),
  )
}

/** The buttons have no text of their own, so what is selected and copied is only the JSON. */
function Folding({ json }: { json: string }): VNode {
  const lines = useMemo(() => jsonLines(json), [json])
  const [folded, setFolded] = useState<readonly number[]>([])
  const shown: VNode[] = []
  let hiddenUntil = -1
  for (const [at, { depth, tokens, fold }] of lines.entries()) {
    if (at <= hiddenUntil) continue
    const isFolded = folded.includes(at)
    const toggle = (): void =>
      setFolded(isFolded ? folded.filter((it) => it !== at) : [...folded, at])
    const name = tokens[0]?.kind === 'name' ? tokens[0].text : `line ${at + 1}`
    if (fold && isFolded) hiddenUntil = fold.end
    shown.push(
      <span key={at}>
        {at > 0 && '\n'}
        {indentOf(depth)}
        {fold && (
          <button
            type="button"
            class="plain fold"
            aria-label={`Fold ${name}`}
            aria-expanded={!isFolded}
            onClick={toggle}
          />
        )}
        {colored(tokens)}
        {fold && isFolded && (
          <>
            <span class="muted">
              {` ${plural(fold.members, tokens.at(-1)?.text === '[' ? 'item' : 'field')} `}
            </span>
            {colored(lines[fold.end]?.tokens ?? [])}
          </>
        )}
      </span>,
    )
  }
  return <span class={lines.length > 1 ? 'json' : undefined}>{shown}</span>
}
