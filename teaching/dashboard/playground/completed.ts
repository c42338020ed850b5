import { useEffect, useState } from 'preact/hooks'
import { withStorage } from '../state/storage.ts'

type Kind = 'lesson' | 'challenge'

/** The names of the lessons and challenges that the viewer has completed. */
export type Completed = Readonly<Record<Kind, readonly string[]>>

const PREFIX = 'kafkette-completed:'

/** Adds the lesson or challenge whose name is given. The browser keeps the names, if it may. */
export function useCompleted(kind: Kind, name: string | null): Completed {
  const [completed, setCompleted] = useState<Completed>(() => ({
    lesson: readNames('lesson'),
    challenge: readNames('challenge'),
  }))
  useEffect(() => {
    if (name === null) return
    withStorage((storage) => storage.setItem(`${PREFIX}${kind}:${name}`, ''))
    setCompleted((all) => ({ ...all, [kind]: [...new Set([...all[kind], name])] }))
  }, [kind, name])
  return completed
}

/** Each name has its own key, so that two tabs cannot overwrite each other's progress. */
function readNames(kind: Kind): readonly string[] {
  const prefix = `${PREFIX}${kind}:`
  const keys = withStorage((storage) => Object.keys(storage)) ?? []
  return keys.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length))
}
