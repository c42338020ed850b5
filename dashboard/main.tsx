import { render } from 'preact'
import { PAGE_DATA_ID, type PageData } from '../fixture/dashboard/model/page-data.ts'
import { LiveApp } from './live-app.tsx'

const page = JSON.parse(document.getElementById(PAGE_DATA_ID)?.textContent ?? '') as PageData

render(<LiveApp page={page} />, document.getElementById('app') ?? document.body)
