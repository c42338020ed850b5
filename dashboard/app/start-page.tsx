import { render, type JSX } from 'preact'
import { NO_RUN, PAGE_DATA_ID, type PageData } from '../model/page-data.ts'
import type { Recording } from '../model/recording.ts'
import { followRuns, WaitingPage } from './replay/follow-runs.tsx'
import { ReplayApp } from './replay/replay-app.tsx'
import { unpack } from './unpack.ts'
import { Badge } from './components/badge.tsx'
import { applyTheme } from './components/theme-toggle.tsx'
import { Shell, type ShellProps } from './shell.tsx'
import { useStream } from './state/stream.ts'
import type { MessageDetail } from '../../failures/history/traffic.ts'
import { useInspector } from './messages/use-inspector.tsx'
import { useLocation } from './state/location.ts'
import { request } from './state/requests.ts'
import { liveActions } from './views/flow/actions/live-actions.ts'

type Layout = (props: ShellProps) => JSX.Element

interface LiveAppProps {
  readonly page: PageData
  readonly Layout: Layout
}

export function readPageData(): PageData {
  return JSON.parse(document.getElementById(PAGE_DATA_ID)?.textContent ?? '') as PageData
}

export function mount(app: JSX.Element): void {
  applyTheme()
  render(app, document.getElementById('app') ?? document.body)
}

/** Shows the page's recording, or else its running cluster in `layout`. */
export async function showDashboard(page: PageData, layout: Layout = Shell): Promise<void> {
  const { packedRecording, runId } = page
  if (packedRecording === undefined) {
    mount(runId === NO_RUN ? <WaitingPage /> : <LiveApp page={page} Layout={layout} />)
  } else {
    const recording = (await unpack(packedRecording).json()) as Recording
    mount(<ReplayApp page={page} recording={recording} />)
  }

  if (runId !== undefined) void followRuns(runId)
}

function LiveApp({ page, Layout }: LiveAppProps): JSX.Element {
  const { view, id } = useLocation()
  const showsMap = (view || 'map') === 'map' && page.features?.hasMap === true
  const { connection, ...state } = useStream(showsMap && id === null)
  const inspection = useInspector(state.frame, fetchDetail)
  const status = {
    connecting: <Badge>Connecting</Badge>,
    live: <Badge tone="good">Live</Badge>,
    lost: <Badge tone="bad">Disconnected: showing the last state</Badge>,
  }
  const actions = page.features === null ? undefined : liveActions(state.frame)
  return (
    <Layout page={page} actions={actions} {...state} {...inspection} status={status[connection]} />
  )
}

async function fetchDetail(id: number): Promise<MessageDetail | null> {
  const call = { method: 'GET', path: `api/message?id=${id}` } as const
  return (await request<{ readonly detail: MessageDetail | null }>(call)).detail
}
