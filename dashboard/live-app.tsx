import type { JSX } from 'preact'
import type { PageData } from '../observer/model/page-data.ts'
import { Badge } from './components/badge.tsx'
import { LessonPanel } from './lessons/lesson-panel.tsx'
import { Shell } from './shell.tsx'
import { useStream } from './state/stream.ts'

/** The page of a running cluster. */
export function LiveApp({ page }: { readonly page: PageData }): JSX.Element {
  const { connection, ...state } = useStream()
  const status = {
    connecting: <Badge>Connecting</Badge>,
    live: <Badge tone="good">Live</Badge>,
    lost: <Badge tone="bad">Disconnected: showing the last state</Badge>,
  }
  const guide = page.features?.hasLessons === true ? <LessonPanel /> : undefined
  return <Shell page={page} {...state} status={status[connection]} guide={guide} />
}
