import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { ActionButton } from '../components/action-button.tsx'
import { usePage } from '../components/pager.tsx'
import { formatCount } from '../format.ts'
import { useDashboard } from '../state/context.ts'
import { FaultForms } from './fault-forms.tsx'

export function FaultPanel(): JSX.Element {
  const { frame, page } = useDashboard()
  const title = useRef<HTMLHeadingElement>(null)
  const { items, pager } = usePage(frame.faults, 8, 'faults')
  return (
    <section class="faults" aria-labelledby="faults-title">
      <h2 id="faults-title" tabIndex={-1} ref={title}>
        Active faults
      </h2>
      {items.length === 0 && <p class="empty">None.</p>}
      <ul>
        {items.map(({ id, text, hits, undo }) => (
          <li key={id}>
            <span>
              {text}
              {hits !== null && <span class="muted"> · {formatCount(hits, 'hit')}</span>}
            </span>
            {undo !== null && page.features !== null && (
              <ActionButton
                verb="Undo"
                target={text}
                call={{ method: undo.method, path: `control${undo.path}` }}
                // The button is about to disappear, and would take the focus with it.
                onSend={() => title.current?.focus()}
              />
            )}
          </li>
        ))}
      </ul>
      {pager}
      {page.features !== null && <FaultForms features={page.features} />}
    </section>
  )
}
