// Serves the built pages, with their scripts and style sheets.

import { HttpError } from '../control/http-error.ts'

const mediaTypes: Readonly<Record<string, string>> = {
  html: 'text/html',
  js: 'text/javascript',
  css: 'text/css',
  svg: 'image/svg+xml',
}

const fileHeaders = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cache-control': 'no-cache',
}

/** `name` is its path in the build. */
export async function consoleFile(name: string): Promise<Response> {
  const { files } = await import('@actorlog/console/files')
  const text = files[name]
  if (text === undefined) throw new HttpError(404, 'UNKNOWN_ROUTE', 'unknown file')
  const type = `${mediaTypes[name.slice(name.lastIndexOf('.') + 1)]}; charset=utf-8`
  return new Response(text, { headers: { ...fileHeaders, 'content-type': type } })
}
