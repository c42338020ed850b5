import type { JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { withStorage } from '../state/storage.ts'

const STORAGE_KEY = 'kafkette-theme'

/** Follows the system's theme until the viewer chooses one. */
export function ThemeToggle(): JSX.Element {
  const [theme, setTheme] = useState(
    () => withStorage((storage) => storage.getItem(STORAGE_KEY)) ?? systemTheme(),
  )
  useLayoutEffect(() => {
    document.documentElement.dataset['theme'] = theme
  }, [theme])
  const other = theme === 'dark' ? 'light' : 'dark'
  const toggle = (): void => {
    withStorage((storage) => storage.setItem(STORAGE_KEY, other))
    setTheme(other)
  }
  return <button onClick={toggle}>{other === 'dark' ? 'Dark theme' : 'Light theme'}</button>
}

function systemTheme(): string {
  return matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'
}
