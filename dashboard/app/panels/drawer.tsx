import type { JSX } from 'preact'
import { useMemo, useRef, useState } from 'preact/hooks'
import { Badge } from '../components/badge.tsx'
import { Icon } from '../components/icon.tsx'
import { formatCount, formatNumber } from '../format.ts'
import { useDashboard, useTimeFormat } from '../state/context.ts'
import { withStorage } from '../state/storage.ts'
import { hasCluster } from '../views/view-list.ts'
import { ActionButton } from '../components/action-button.tsx'
import { usePage } from '../components/pager.tsx'
import { FaultForms } from './fault-forms.tsx'
import { TrafficPanel } from './traffic-panel.tsx'

const TITLE = 'Faults and events'
const STORAGE_KEY = 'kafkette-drawer'

/** Remembers whether the drawer is open, because the page of a scenario reloads for every run. */
export function useDrawer(): readonly [isOpen: boolean, change: (isOpen: boolean) => void] {
  const [isOpen, setIsOpen] = useState(
    () => withStorage((storage) => storage.getItem(STORAGE_KEY)) === 'open',
  )

  const change = (opens: boolean): void => {
    withStorage((storage) => storage.setItem(STORAGE_KEY, opens ? 'open' : 'closed'))
    setIsOpen(opens)
  }

  return [isOpen, change]
}

interface DrawerButtonProps {
  readonly isOpen: boolean
  readonly onChange: (isOpen: boolean) => void
}

/** The button shows the number of active faults, so that a closed drawer cannot hide a fault. */
export function DrawerButton({ isOpen, onChange }: DrawerButtonProps): JSX.Element {
  const count = useDashboard().frame.faults.length

  return (
    <button
      class="quiet icon-only"
      aria-label={count > 0 ? `${TITLE}: ${formatNumber(count)} active` : TITLE}
      aria-expanded={isOpen}
      onClick={() => onChange(!isOpen)}
    >
      <Icon name="activity" /> <span class="wide-only">{TITLE}</span>{' '}
      {count > 0 && <Badge tone="bad">{formatNumber(count)}</Badge>}
    </button>
  )
}

export function Drawer(): JSX.Element {
  const dashboard = useDashboard()

  return (
    <aside class="drawer" aria-label={TITLE}>
      {dashboard.page.features?.hasSampleClients === true && <TrafficPanel />}
      {hasCluster(dashboard) && <FaultPanel />}
      <FeedPanel />
    </aside>
  )
}

function FaultPanel(): JSX.Element {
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

function FeedPanel(): JSX.Element {
  const { feed } = useDashboard()
  const formatTime = useTimeFormat()
  return useMemo(
    () => (
      <section class="feed" aria-labelledby="feed-title">
        <h2 id="feed-title">Events</h2>
        {feed.length === 0 && <p class="empty">Nothing has happened yet.</p>}
        <ol tabIndex={0} aria-label="Events, newest first">
          {feed.toReversed().map(({ id, atMs, level, text }) => (
            <li key={id} class={`level-${level}`}>
              <span class="time">{formatTime(atMs)}</span>
              <span>{text}</span>
            </li>
          ))}
        </ol>
      </section>
    ),
    [feed, formatTime],
  )
}
