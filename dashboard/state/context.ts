import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { FeedItem } from '../../observer/model/feed-item.ts'
import type { Frame } from '../../observer/model/frame.ts'
import type { PageData } from '../../observer/model/page-data.ts'
import type { LagHistory } from './lag-history.ts'

export interface Dashboard {
  readonly page: PageData
  readonly frame: Frame
  /** Oldest first. */
  readonly feed: readonly FeedItem[]
  readonly lagHistory: LagHistory
  /** Shows why an action failed. Null removes the message. */
  readonly reportError: (message: string | null) => void
}

export const DashboardContext = createContext<Dashboard | null>(null)

export function useDashboard(): Dashboard {
  const dashboard = useContext(DashboardContext)
  if (dashboard === null) throw new Error('useDashboard requires a Shell')
  return dashboard
}
