import { render, type JSX } from 'preact'
import { NO_RUN, PAGE_DATA_ID, type PageData } from '../../dashboard/model/page-data.ts'
import type { Recording } from '../../dashboard/model/recording.ts'
import { followRuns, WaitingPage } from '../../dashboard/app/replay/follow-runs.tsx'
import { ReplayApp } from '../../dashboard/app/replay/replay-app.tsx'
import { unpack } from '../../dashboard/app/unpack.ts'
import { Badge } from '../../dashboard/app/components/badge.tsx'
import { applyTheme } from '../../dashboard/app/components/theme-toggle.tsx'
import { DemoApp } from './lessons/demo-app.tsx'
import { PlaygroundApp } from './playground/playground-app.tsx'
import { Shell } from '../../dashboard/app/shell.tsx'
import { useStream } from '../../dashboard/app/state/stream.ts'
import type { MessageDetail } from '../../platform/history/traffic.ts'
import { useInspector } from '../../dashboard/app/messages/use-inspector.tsx'
import { request } from '../../dashboard/app/state/requests.ts'
import { liveActions } from '../../dashboard/app/views/flow/actions/live-actions.ts'

const page = JSON.parse(document.getElementById(PAGE_DATA_ID)?.textContent ?? '') as PageData
const { packedRecording } = page
const recording =
  packedRecording === undefined ? null : ((await unpack(packedRecording).json()) as Recording)

function App(): JSX.Element {
  if (page.isPlayground === true) return <PlaygroundApp page={page} />
  if (recording !== null) return <ReplayApp page={page} recording={recording} />
  return page.runId === NO_RUN ? <WaitingPage /> : <LiveApp page={page} />
}

applyTheme()
render(<App />, document.getElementById('app') ?? document.body)
if (page.runId !== undefined) void followRuns(page.runId)

/** The page of a running cluster. */
function LiveApp({ page }: { readonly page: PageData }): JSX.Element {
  const { connection, ...state } = useStream()
  const inspection = useInspector(state.frame, fetchDetail)
  const status = {
    connecting: <Badge>Connecting</Badge>,
    live: <Badge tone="good">Live</Badge>,
    lost: <Badge tone="bad">Disconnected: showing the last state</Badge>,
  }
  const Layout = page.features?.hasLessons === true ? DemoApp : Shell
  const actions = page.features === null ? undefined : liveActions(state.frame)
  return (
    <Layout page={page} actions={actions} {...state} {...inspection} status={status[connection]} />
  )
}

async function fetchDetail(id: number): Promise<MessageDetail | null> {
  const call = { method: 'GET', path: `api/message?id=${id}` } as const
  return (await request<{ readonly detail: MessageDetail | null }>(call)).detail
}
