import { render, type JSX } from 'preact'
import { NO_RUN, PAGE_DATA_ID, type PageData } from '../observer/model/page-data.ts'
import { LiveApp } from './live-app.tsx'
import { followRuns, WaitingPage } from './replay/follow-runs.tsx'
import { ReplayApp } from './replay/replay-app.tsx'

const page = JSON.parse(document.getElementById(PAGE_DATA_ID)?.textContent ?? '') as PageData

function App(): JSX.Element {
  if (page.recording !== undefined) return <ReplayApp page={page} recording={page.recording} />
  return page.runId === NO_RUN ? <WaitingPage /> : <LiveApp page={page} />
}

render(<App />, document.getElementById('app') ?? document.body)
if (page.runId !== undefined) void followRuns(page.runId)
