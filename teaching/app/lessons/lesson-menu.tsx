import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { LessonProgress } from '../../model/lesson-state.ts'
import { stepOf, taughtTerms } from '../../model/taught.ts'
import { Dialog, Menu } from '../../../dashboard/app/index.ts'
import { TermList } from './term-list.tsx'

interface LessonMenuProps {
  readonly progress: LessonProgress
  readonly onRestart: () => unknown
  readonly onSettings: () => void
}

export function LessonMenu({ progress, onRestart, onSettings }: LessonMenuProps): JSX.Element {
  const [showsGlossary, setShowsGlossary] = useState(false)

  return (
    <>
      <Menu label="Lesson options" icon="down" isIconOnly>
        {progress.settings.length > 0 && <button onClick={onSettings}>Settings</button>}
        <button onClick={() => setShowsGlossary(true)}>Glossary</button>
        <button onClick={onRestart}>Restart the lesson</button>
      </Menu>
      {showsGlossary && (
        <Dialog title="Glossary" onClose={() => setShowsGlossary(false)}>
          <TermList
            terms={taughtTerms(stepOf(progress)).toSorted((a, b) => a.name.localeCompare(b.name))}
          />
        </Dialog>
      )}
    </>
  )
}
