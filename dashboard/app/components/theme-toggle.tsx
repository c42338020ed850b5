import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { withStorage } from '../state/storage.ts'
import { IconButton } from './icon-button.tsx'

const STORAGE_KEY = 'kafkette-theme'

/** Applies the theme that the viewer has chosen, or else the system's. */
export function applyTheme(): void {
  const chosen = withStorage((storage) => storage.getItem(STORAGE_KEY))
  document.documentElement.dataset['theme'] = chosen ?? systemTheme()
}

export function ThemeToggle(): JSX.Element {
  const [theme, setTheme] = useState(document.documentElement.dataset['theme'])
  const other = theme === 'dark' ? 'light' : 'dark'
  const toggle = (): void => {
    withStorage((storage) => storage.setItem(STORAGE_KEY, other))
    document.documentElement.dataset['theme'] = other
    setTheme(other)
  }

  return other === 'dark' ? (
    <IconButton icon="moon" label="Dark theme" onClick={toggle} />
  ) : (
    <IconButton icon="sun" label="Light theme" onClick={toggle} />
  )
}

function systemTheme(): string {
  return matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'
}
