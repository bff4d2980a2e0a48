// Keeps passwords and tokens out of what a report repeats of the user's input, since reports end up in CI logs.

const SECRETS = [
  // In a URL, and in the address of Go's MySQL driver.
  /(:\/\/[^\s:/@]*:)[^\s$][^\s/]*(?=@)/g,
  /(\w:)[^\s$/]\S*(?=@tcp\()/g,
  /((?:password|passwd|pwd|secret|token|api[_-]?key)=['"]?)[^\s$&;'"][^\s&;'"]*/gi,
  /(\b(?:mysql|mariadb)\s(?:.*?\s)?-p['"]?)[^\s$'"][^\s'"]*/g,
  /(\bredis-cli\s(?:.*?\s)?(?:-a|--pass)\s+['"]?)[^\s$'"][^\s'"]*/g,
]

/** The names of variables and headers whose whole value is secret. */
export const SECRET_NAME: RegExp = /pass|(^|_)pw($|_)|_pwd|secret|token|auth|cookie|api[_-]?key/i

/** The text with `PASSWORD` in the place of each secret; a variable in such a place stays. */
export function withoutSecrets(text: string): string {
  return SECRETS.reduce((masked, pattern) => masked.replace(pattern, '$1PASSWORD'), text)
}
