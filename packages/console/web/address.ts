// What a page shows is kept in its address, behind a `?`, so that the address can be shared.

import { useState } from 'preact/hooks'

export function addressed(name: string): string | undefined {
  return new URLSearchParams(location.hash.replace(/^[^?]*\??/, '')).get(name) ?? undefined
}

/** Changes the address without loading the page anew. An empty value is left out. */
export function setAddress(
  values: Readonly<Record<string, string>>,
  { path, isNewEntry }: { readonly path?: string; readonly isNewEntry?: boolean } = {},
): void {
  const query = new URLSearchParams(location.hash.replace(/^[^?]*\??/, ''))
  for (const [name, value] of Object.entries(values)) {
    if (value === '') query.delete(name)
    else query.set(name, value)
  }
  const hash = `${path ?? (location.hash.replace(/\?.*/s, '') || '#')}${query.size > 0 ? `?${query}` : ''}`
  if (hash === location.hash) return
  if (isNewEntry) history.pushState(null, '', hash)
  else history.replaceState(null, '', hash)
}

/** Goes to `hash` once the page's subject is deleted, unless the user has gone elsewhere by then. */
export async function leaveAfter(deletion: Promise<unknown>, hash: string): Promise<void> {
  const from = location.hash
  await deletion
  if (location.hash === from) location.hash = hash
}

/** As `useState`, for a text that the address holds. Of `choices`, the first is the default. */
export function useAddressed(
  name: string,
  choices?: readonly string[],
): [string, (value: string) => void] {
  const usual = choices?.[0] ?? ''
  const [value, setValue] = useState(() => {
    const given = addressed(name) ?? usual
    return choices?.includes(given) === false ? usual : given
  })
  return [
    value,
    (next) => {
      setValue(next)
      setAddress({ [name]: next === usual ? '' : next })
    },
  ]
}
