// Shows the warnings of a change above the page, because the change's dialog has closed by then.

import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { request } from './api.ts'

const SHOWN_MS = 15_000

type Warned = { readonly warnings?: readonly string[] }

let show: ((warnings: readonly string[]) => void) | undefined

/** As `request`, for a route whose results may have `warnings`. */
export async function requestChange(method: string, path: string, body?: object): Promise<void> {
  const results = [await request<Warned | Warned[]>(method, path, body)].flat()
  show?.(results.flatMap(({ warnings = [] }) => warnings))
}

export function ChangeWarnings(): VNode | null {
  const [warnings, setWarnings] = useState<readonly string[]>([])
  show = setWarnings
  useEffect(() => {
    const timer = warnings.length > 0 ? setTimeout(() => setWarnings([]), SHOWN_MS) : undefined
    return () => clearTimeout(timer)
  }, [warnings])
  if (warnings.length === 0) return null
  return (
    <p class="notice warn" role="status">
      Warning: {warnings.join('; ')}.
    </p>
  )
}
