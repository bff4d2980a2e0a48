// Selects actors by a pattern: a kind, or a path or the end of one, in which `*` stands for any characters. A numbered
// suffix of a name (`worker.2`) may be left out.

import { matchesGlob } from '@actorlog/io-interfaces/glob'

/** Whether the pattern selects the actor with this path and kind. */
export function matchesPattern(pattern: string, path: string, kind: string): boolean {
  if (pattern === '*' || matchesGlob(pattern, kind)) return true
  const forms = [
    path,
    path.replace(/\.\d+(?=\/)/g, ''),
    path.replace(/\.\d+$/, ''),
    path.replace(/\.\d+(?=\/|$)/g, ''),
  ]
  return forms.some((form) => matchesGlob(`*/${pattern}`, `/${form}`))
}
