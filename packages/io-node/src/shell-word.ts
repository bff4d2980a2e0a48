// Quotes for commands that are printed: for PowerShell on Windows, and otherwise for sh.

/** PowerShell takes the typographic single quotes for quotes too. */
const POWERSHELL_QUOTE = /['\u2018-\u201b]/g

/** Whether printed commands are for PowerShell. Git Bash and its kin set MSYSTEM. */
export function isPowerShell(): boolean {
  return process.platform === 'win32' && process.env['MSYSTEM'] === undefined
}

/** One argument of a command that is meant to be pasted into a shell. */
export function shellWord(word: string): string {
  if (isPowerShell()) return powerShellWord(word)
  // zsh takes `=name` for the path of a program.
  return /^(?!=)[\w.,:/@%+=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

/** The line that sets a variable for the commands that follow. */
export function shellExport(name: string, value: string): string {
  return isPowerShell()
    ? `$env:${name} = ${powerShellString(value)}`
    : `export ${name}=${shellWord(value)}`
}

/**
 * A comma would make a list, `@` a splat, and a short flag would be split at a dot or colon. npm installs commands as
 * scripts, which do not get a bare `--`.
 */
function powerShellWord(word: string): string {
  const isPlain = /^[\w.:/\\%+=~-]+$/.test(word) && !/^(~|--%?$|-[^-].*[.:])/.test(word)
  return isPlain ? word : powerShellString(word)
}

function powerShellString(text: string): string {
  return `'${text.replace(POWERSHELL_QUOTE, '$&$&')}'`
}
