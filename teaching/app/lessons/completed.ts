import { useLayoutEffect, useState } from 'preact/hooks'
import { withStorage } from '../../../dashboard/app/state/storage.ts'

/**
 * Adds `names` to the lessons or challenges that the viewer has completed, and returns all of them.
 * They are kept in the browser's storage, if that is available.
 */
export function useCompleted(
  kind: 'lesson' | 'challenge',
  names: readonly string[],
): readonly string[] {
  // Each name has its own key, so that two tabs cannot overwrite each other's progress.
  const prefix = `kafkette-completed:${kind}:`
  const [completed, setCompleted] = useState(() => readNames(prefix))

  useLayoutEffect(() => {
    if (names.length === 0) return

    for (const name of names) withStorage((storage) => storage.setItem(prefix + name, ''))
    setCompleted((known) => [...new Set([...known, ...names])])
  }, [prefix, names.join()])

  return completed
}

function readNames(prefix: string): readonly string[] {
  const keys = withStorage((storage) => Object.keys(storage)) ?? []

  return keys.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length))
}
