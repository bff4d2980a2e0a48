// What the last action has done, or what it waits for. It stands apart from the pages, as an action may end after its
// button, its dialog or its page has gone.

import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { time } from './format.ts'

interface Result {
  readonly tone: 'info' | 'warn' | 'bad'
  readonly content: ComponentChildren
  readonly at: number
  /** The page on which it was first shown. */
  readonly page: string
}

const RESULTS_MAX = 5

let update: ((change: (results: readonly Result[]) => readonly Result[]) => void) | undefined

export function showResult(tone: Result['tone'], content: ComponentChildren): void {
  update?.((results) =>
    [...results, { tone, content, at: Date.now(), page: currentPage() }].slice(-RESULTS_MAX),
  )
}

/** An error stays until it is dismissed, as it may have come while a dialog covered it. */
export function clearResults(): void {
  update?.((results) => results.filter(({ tone }) => tone === 'bad'))
}

function currentPage(): string {
  return location.hash.replace(/\?.*/s, '')
}

export function Results(): VNode {
  const [results, setResults] = useState<readonly Result[]>([])
  update = setResults
  useEffect(() => {
    // A confirmation would otherwise cover the bottom of each later page.
    addEventListener('hashchange', () =>
      setResults((all) =>
        all.filter(({ tone, page }) => tone !== 'info' || page === currentPage()),
      ),
    )
  }, [])
  return (
    <section class="results" aria-label="Results">
      {results.map((it, at) => (
        <div key={at} class={`notice ${it.tone}`} role={it.tone === 'bad' ? 'alert' : 'status'}>
          <span class="grow">
            <span class="muted">{time(it.at)}</span> <span>{it.content}</span>
          </span>
          <button
            type="button"
            class="quiet"
            onClick={() => setResults(results.filter((other) => other !== it))}
          >
            Dismiss
          </button>
        </div>
      ))}
    </section>
  )
}
