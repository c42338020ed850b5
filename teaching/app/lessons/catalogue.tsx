import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Badge, Dialog } from '../../../dashboard/app/index.ts'
import type { Course } from './use-course.ts'

export interface CatalogueItem {
  readonly name: string
  readonly title: string
  readonly summary: string
  /** The heading above the item. */
  readonly chapter: string
  readonly number?: string
  readonly isRecorded?: boolean
  readonly isDone?: boolean
  readonly isCurrent?: boolean
  /** A URL, or a function that starts the item. */
  readonly target: string | (() => unknown)
}

interface CatalogueProps {
  readonly course: Course
  readonly targetOf: (lesson: string) => CatalogueItem['target']
  readonly sandboxUrl: string
  /** Listed after the lessons. */
  readonly others?: readonly CatalogueItem[]
}

/** Opens the list of everything that the page can run. */
export function CatalogueButton(props: CatalogueProps): JSX.Element {
  const [isOpen, setIsOpen] = useState(false)

  return (
    <>
      <button class="quiet" aria-haspopup="dialog" onClick={() => setIsOpen(true)}>
        Lessons<span class="wide-only"> and more</span>
      </button>
      {isOpen && (
        <Dialog title="Lessons and more" class="wide catalogue" onClose={() => setIsOpen(false)}>
          <Catalogue {...props} />
        </Dialog>
      )}
    </>
  )
}

function Catalogue({ course, targetOf, sandboxUrl, others = [] }: CatalogueProps): JSX.Element {
  const [search, setSearch] = useState('')

  const lessons = course.lessons.map((lesson) => ({
    ...lesson,
    isDone: course.completed.includes(lesson.name),
    isCurrent: lesson.name === course.current,
    target: targetOf(lesson.name),
  }))
  const doneCount = lessons.filter(({ isDone }) => isDone).length
  const found = [...lessons, ...others].filter(({ chapter, number, name, title, summary }) =>
    [chapter, number, name, title, summary]
      .join(' ')
      .toLowerCase()
      .includes(search.trim().toLowerCase()),
  )

  return (
    <>
      <div class="catalogue-tools">
        <label class="muted">
          <progress max={lessons.length} value={doneCount} /> {doneCount} of {lessons.length}{' '}
          lessons completed
        </label>
        <label class="checkbox" title="By default, they appear when a lesson has introduced them">
          <input
            type="checkbox"
            checked={course.showsAll}
            onChange={({ currentTarget }) => course.setShowsAll(currentTarget.checked)}
          />
          Show all labels and controls
        </label>
        <input
          type="search"
          aria-label="Search"
          placeholder="Search"
          onInput={({ currentTarget }) => setSearch(currentTarget.value)}
        />
        <a class="button" href={sandboxUrl}>
          Open the sandbox
        </a>
      </div>
      {found.length === 0 && <p class="empty">Nothing matches the search.</p>}
      {[...Map.groupBy(found, ({ chapter }) => chapter)].map(([chapter, items]) => (
        <section key={chapter}>
          <h3>{chapter}</h3>
          <ul>
            {items.map((item) => (
              <li key={item.name} aria-current={item.isCurrent}>
                <Item {...item} />
              </li>
            ))}
          </ul>
        </section>
      ))}
    </>
  )
}

function Item({ number, title, summary, isRecorded, isDone, target }: CatalogueItem): JSX.Element {
  const content = (
    <>
      <span>
        <span class="lesson-number">{number}</span> <strong>{title}</strong>{' '}
        {isRecorded && <Badge>Recording</Badge>} {isDone && <Badge tone="good">✓ Done</Badge>}
      </span>
      <small class="muted">{summary}</small>
    </>
  )

  if (typeof target === 'string') return <a href={target}>{content}</a>

  return (
    <button type="button" class="closes" onClick={target}>
      {content}
    </button>
  )
}
