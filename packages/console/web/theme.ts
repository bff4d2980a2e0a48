// The light and the dark theme: that of the browser, until the user has chosen one.

import { refreshAll } from './polling.ts'

const prefersDark = matchMedia('(prefers-color-scheme: dark)')

function applyTheme(): void {
  const theme = localStorage.getItem('theme') ?? (prefersDark.matches ? 'dark' : 'light')
  document.documentElement.dataset.theme = theme
}

export function followTheme(): void {
  applyTheme()
  prefersDark.addEventListener('change', applyTheme)
}

export function switchTheme(): void {
  localStorage.setItem(
    'theme',
    document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark',
  )
  applyTheme()
  refreshAll()
}
