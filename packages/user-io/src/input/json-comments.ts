// Comments in JSON files, which editors allow as they do in tsconfig.json. YAML would read one as part of a key.

const STRING = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"/.source
const STRING_OR_COMMENT = new RegExp(`${STRING}|(//.*|/\\*[\\s\\S]*?(?:\\*/|$))`, 'g')
/** What JSON has outside its strings. YAML has words and paths there too. */
const JSON_TOKEN = new RegExp(`${STRING}|[\\w$]+\\s*:|true|false|null|[-+.\\deE\\s,:[\\]{}]+`, 'g')

/** With spaces in place of the comments, so that lines keep their numbers. Text that is not JSON stays as it is. */
export function withoutJsonComments(text: string): string {
  const stripped = text.replace(
    STRING_OR_COMMENT,
    (token, comment?: string) => comment?.replace(/./g, ' ') ?? token,
  )
  return /^\s*[[{]/.test(stripped) && stripped.replace(JSON_TOKEN, '') === '' ? stripped : text
}
