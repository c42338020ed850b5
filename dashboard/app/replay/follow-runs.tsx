import type { JSX } from 'preact'
import { NO_RUN } from '../../model/page-data.ts'
import { Brand } from '../components/brand.tsx'
import { EmptyState } from '../components/empty-state.tsx'
import { ThemeToggle } from '../components/theme-toggle.tsx'
import { request } from '../state/requests.ts'

const POLL_MS = 250
/** The interval after a failed request. The server also goes away briefly between two runs. */
const RETRY_MS = 1000

/** Reloads the page when its URL shows another run. Between two runs, the page stays as it is. */
export async function followRuns(shownId: string): Promise<void> {
  const call = { method: 'GET', path: 'api/run' } as const
  const current = await request<{ readonly runId?: string }>(call).catch(() => null)
  const { runId = NO_RUN } = current ?? {}
  if (runId !== shownId && runId !== NO_RUN) location.reload()
  else setTimeout(() => void followRuns(shownId), current === null ? RETRY_MS : POLL_MS)
}

export function WaitingPage(): JSX.Element {
  return (
    <>
      <header class="top waiting">
        <Brand />
        <ThemeToggle />
      </header>
      <main>
        <div role="status">
          <EmptyState title="The cluster is starting.">
            This page shows the run as soon as it begins.
          </EmptyState>
        </div>
      </main>
    </>
  )
}
