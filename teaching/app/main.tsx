// The script of every page: the dashboard, with the lessons and the playground on top of it.
import { mount, readPageData, showDashboard } from '../../dashboard/app/index.ts'
import { DemoApp } from './lessons/demo-app.tsx'
import { PlaygroundApp } from './playground/playground-app.tsx'

const page = readPageData()

if (page.isPlayground === true) mount(<PlaygroundApp page={page} />)
else if (page.features?.hasLessons === true) await showDashboard(page, DemoApp)
else await showDashboard(page)
