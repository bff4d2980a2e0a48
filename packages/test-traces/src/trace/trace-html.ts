// A trace as one HTML document: its JSON, and the page that shows it.
import { createHash } from 'node:crypto'
import type { TraceView } from '@actorlog/console'
import { jsonLine } from '@actorlog/user-io/text'

export async function traceHtml(trace: TraceView): Promise<string> {
  const { script, style } = (await import('@actorlog/console/files')).tracePage
  // The browser then refuses every request, and every other script.
  const policy = `default-src 'none'; script-src ${hashOf(script)}; style-src ${hashOf(style)}; base-uri 'none'; form-action 'none'`
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Trace · actorlog</title>
<script type="application/json" id="trace">
${embeddedJson(trace)}
</script>
<style>${style}</style>
</head>
<body>
<p id="no-script">The trace needs JavaScript. If your CI service blocks scripts, download this file and open it.</p>
<script>${script}</script>
</body>
</html>
`
}

/** Each item of a list has its own line, for `grep`. Without a `<`, no name can end the element. */
function embeddedJson(trace: TraceView): string {
  const line = (value: unknown): string => jsonLine(value).trimEnd()
  const fields = Object.entries(trace).flatMap(([name, value]) => {
    if (value === undefined) return []
    return `"${name}":${Array.isArray(value) ? `[\n${value.map(line).join(',\n')}\n]` : line(value)}`
  })
  return `{${fields.join(',\n')}}`.replaceAll('<', '\\u003c')
}

function hashOf(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`
}
