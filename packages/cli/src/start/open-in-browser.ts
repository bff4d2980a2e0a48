// Opens the console in the user's browser.

import { spawn } from 'node:child_process'

/** Without a browser nothing happens: the address has been printed. */
export function openInBrowser(url: string): void {
  const openers: Partial<Record<string, string>> = { darwin: 'open', win32: 'explorer.exe' }
  spawn(openers[process.platform] ?? 'xdg-open', [url], { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref()
}
