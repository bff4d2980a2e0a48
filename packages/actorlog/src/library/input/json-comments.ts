// Comments in JSON files, which editors allow as they do in tsconfig.json. YAML would read one as part of a key.

const BEGINS_AS_JSON = /^(?:\s|\/\/.*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*[[{]/
/** YAML's own quotes and comments are passed over, and so are the slashes of an address without quotes. */
const TOKEN =
  /"[^"\\\n]*(?:\\.[^"\\\n]*)*"?|'[^'\n]*'?|(?<!\S)#.*|(?<![^"]:|\/)(\/\/.*|(?<![^\s,"[\]{}])\/\*[\s\S]*?(?:\*\/|$))/g

/** With spaces in place of the comments, so that lines keep their numbers. Text that is not JSON stays as it is. */
export function withoutJsonComments(text: string): string {
  if (!BEGINS_AS_JSON.test(text)) return text
  return text.replace(TOKEN, (token, comment?: string) => comment?.replace(/./g, ' ') ?? token)
}
