// Shows the warnings of a change among the results, because the change's dialog has closed by then.

import { request } from './api.ts'
import { showResult } from './results.tsx'

type Warned = { readonly warnings?: readonly string[] }

/** As `request`, for a route whose results may have `warnings`. */
export async function requestChange(method: string, path: string, body?: object): Promise<void> {
  const results = [await request<Warned | Warned[]>(method, path, body)].flat()
  const warnings = results.flatMap(({ warnings = [] }) => warnings)
  if (warnings.length > 0) showResult('warn', `Warning: ${warnings.join('; ')}.`)
}
