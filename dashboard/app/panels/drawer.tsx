import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Badge } from '../components/badge.tsx'
import { Icon } from '../components/icon.tsx'
import { formatNumber } from '../format.ts'
import { useDashboard } from '../state/context.ts'
import { withStorage } from '../state/storage.ts'
import { hasCluster } from '../views/view-list.ts'
import { FaultPanel } from './fault-panel.tsx'
import { FeedPanel } from './feed-panel.tsx'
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
