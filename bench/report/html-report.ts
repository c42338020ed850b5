import { reportCharts } from './charts.ts'
import { element, escapeMarkup } from '../../src/base/markup.ts'
import type { Report, ReportSection, ServiceResult } from './report.ts'
import { headingLines, sections } from './sections.ts'
import { answerLines, serviceChart, warningLines } from './service-report.ts'

const STYLE = `
:root { color-scheme: light dark; --paper: #fff; --ink: #1f2328; --muted: #59636e; --grid: #d8dee4 }
@media (prefers-color-scheme: dark) {
  :root { --paper: #0d1117; --ink: #e6edf3; --muted: #9198a1; --grid: #30363d }
}
body { margin: 2rem auto; padding: 0 1rem; max-width: 76rem; background: var(--paper);
  color: var(--ink); font: 14px/1.5 system-ui, sans-serif }
h2 { margin: 2rem 0 .5rem; font-size: 1.15rem; overflow-wrap: anywhere }
p { margin: .25rem 0; color: var(--muted); overflow-wrap: anywhere }
.answer { color: var(--ink); font-size: 1.3rem; font-weight: 600 }
.warning { margin: 1rem 0; padding: .5rem 1rem; border: 2px solid #bf8700; color: var(--ink); font-weight: 600 }
.answer-chart { margin: 1rem 0 2rem; max-width: 45rem }
.charts { display: grid; gap: 1rem; align-items: start;
  grid-template-columns: repeat(auto-fill, minmax(min(100%, 34rem), 1fr)) }
.chart { box-sizing: border-box; width: 100%; border: 1px solid var(--grid) }
.chart[viewBox] { height: auto }
.scroll { margin: .5rem 0; overflow-x: auto }
table { border-collapse: collapse; font-variant-numeric: tabular-nums }
th, td { padding: .25rem .75rem; border-bottom: 1px solid var(--grid); text-align: right; white-space: pre }
th { white-space: pre-line; vertical-align: bottom }
th:first-child, td:first-child { padding-left: 0; text-align: left }`

/** One page without scripts or external resources. */
export function htmlReport(report: Report): string {
  const title = `Kafkette ${report.benchmark} benchmark`
  const { details, overview } = sections(report)
  const { service } = report
  return [
    '<!doctype html>',
    '<html lang="en">',
    '<meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    textElement('title', title),
    element('style', {}, STYLE),
    textElement('h1', title),
    ...(service === undefined ? [] : answerMarkup(report, service)),
    ...[report.startedAt, ...headingLines(report)].map((line) => textElement('p', line)),
    ...overview.map(sectionMarkup),
    ...(service === undefined ? chartsMarkup(report) : []),
    ...details.map(sectionMarkup),
    '</html>\n',
  ].join('\n')
}

function answerMarkup(report: Report, service: ServiceResult): readonly string[] {
  return [
    ...warningLines(service).map((line) => element('p', { class: 'warning' }, escapeMarkup(line))),
    ...answerLines(service).map((line) => element('p', { class: 'answer' }, escapeMarkup(line))),
    textElement('p', service.limit?.remedy ?? ''),
    element('div', { class: 'answer-chart' }, serviceChart(report, service)),
  ]
}

function chartsMarkup(report: Report): readonly string[] {
  const charts = reportCharts(report).map(({ svg }) => svg)
  return [textElement('h2', 'Charts'), element('div', { class: 'charts' }, charts.join('\n'))]
}

function sectionMarkup({ title, description, head, rows, notes }: ReportSection): string {
  const row = (tag: string, cells: readonly string[]): string =>
    element('tr', {}, ...cells.map((cell) => textElement(tag, cell)))
  const table = element('table', {}, row('th', head), ...rows.map((cells) => row('td', cells)))
  return element(
    'section',
    {},
    textElement('h2', title),
    textElement('p', description),
    element('div', { class: 'scroll' }, table),
    ...notes.map((note) => textElement('p', note)),
  )
}

function textElement(name: string, text: string): string {
  return element(name, {}, escapeMarkup(text))
}
