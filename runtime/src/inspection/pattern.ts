// Selects actors by a pattern: a kind, or a path or the end of one, in which `*` stands for any characters. A numbered
// suffix of a name (`worker.2`) may be left out.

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

/** Not a regular expression, which a pattern with many stars would keep busy for minutes. */
function matchesGlob(glob: string, text: string): boolean {
  const [first = '', ...parts] = glob.split('*')
  const last = parts.pop()
  if (last === undefined) return text === first
  if (!text.startsWith(first)) return false
  let at = first.length
  for (const part of parts) {
    const found = text.indexOf(part, at)
    if (found < 0) return false
    at = found + part.length
  }
  return text.length - last.length >= at && text.endsWith(last)
}
