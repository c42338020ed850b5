// Writes the charts of a saved `kafkette bench --json` report as SVG files named after their titles.
//
//   node tools/bench-charts.ts REPORT.json DIRECTORY [PREFIX]
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { answerOf } from '../bench/report/answer.ts'
import { reportCharts } from '../bench/report/charts.ts'
import type { Report } from '../bench/report/report.ts'

const [file, directory, prefix = ''] = process.argv.slice(2)
if (file === undefined || directory === undefined) {
  console.error('Usage: node tools/bench-charts.ts REPORT.json DIRECTORY [PREFIX]')
  process.exit(2)
}
mkdirSync(directory, { recursive: true })
const report = JSON.parse(readFileSync(file, 'utf8')) as Report
for (const { title, svg } of [
  { title: 'answer', svg: answerOf(report).chart },
  ...reportCharts(report),
]) {
  const words = `${prefix} ${title}`.toLowerCase().match(/[a-z0-9]+/g)!
  const path = join(directory, `${words.join('-')}.svg`)
  writeFileSync(path, `${svg}\n`)
  console.log(path)
}
