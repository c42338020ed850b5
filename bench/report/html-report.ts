import { answerOf } from './answer.ts'
import { reportCharts, type Chart } from './charts.ts'
import { element, escapeMarkup } from '../../src/base/markup.ts'
import type { Report, ReportSection } from './report.ts'
import { headingLines, sections } from './sections.ts'
import { warningLines } from './warnings.ts'

const STYLE = `
:root { color-scheme: light dark; --paper: #fff; --ink: #1f2328; --muted: #59636e; --grid: #d8dee4 }
@media (prefers-color-scheme: dark) {
  :root { --paper: #0d1117; --ink: #e6edf3; --muted: #9198a1; --grid: #30363d }
}
body { margin: 2rem auto; padding: 0 1rem; max-width: 76rem; background: var(--paper);
  color: var(--ink); font: 14px/1.5 system-ui, sans-serif }
h1 { margin: 0; color: var(--muted); font-size: 1rem; font-weight: 400 }
h2, summary { margin: 2rem 0 .5rem; font-size: 1.15rem; font-weight: 700; overflow-wrap: anywhere }
p { margin: .25rem 0; color: var(--muted); overflow-wrap: anywhere }
.answer { max-width: 60rem; color: var(--ink); font-size: 1.3rem; font-weight: 600 }
.warning { margin: 1rem 0; padding: .5rem 1rem; border: 2px solid #bf8700; color: var(--ink); font-weight: 600 }
.note { color: var(--ink) }
.warning, figure { box-sizing: border-box; max-width: 45rem }
figure { margin: 1rem 0 }
footer { margin-top: 2rem }
.charts { display: grid; gap: 1rem; align-items: start;
  grid-template-columns: repeat(auto-fill, minmax(min(100%, 34rem), 1fr)) }
.chart { box-sizing: border-box; width: 100%; border: 1px solid var(--grid) }
.chart[viewBox] { height: auto }
.scroll .chart { min-width: 34rem }
.scroll { margin: .5rem 0; overflow-x: auto }
table { border-collapse: collapse; font-variant-numeric: tabular-nums }
th, td { padding: .25rem .75rem; border-bottom: 1px solid var(--grid); text-align: right; white-space: pre }
th { white-space: pre-line; vertical-align: bottom }
th:first-child, td:first-child { padding-left: 0; text-align: left; white-space: normal }
td:first-child { min-width: 9rem }`

/** One page without scripts or external resources. */
export function htmlReport(report: Report): string {
  const title = `Kafkette ${report.benchmark} benchmark`
  const { details, overview } = sections(report)
  const { sentence, notes, chart, chartedMetric } = answerOf(report)
  const charts = report.service === undefined ? reportCharts(report, chartedMetric) : []
  const paragraph = (className: string, text: string): string =>
    element('p', { class: className }, escapeMarkup(text))

  return [
    '<!doctype html>',
    '<html lang="en">',
    '<meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    textElement('title', title),
    element('style', {}, STYLE),
    element('header', {}, textElement('h1', title)),
    '<main>',
    paragraph('answer', sentence),
    ...warningLines(report).map((line) => paragraph('warning', line)),
    element('figure', {}, chart),
    ...notes.map((note) => paragraph('note', note)),
    ...headingLines(report).map((line) => textElement('p', line)),
    ...overview.map(sectionMarkup),
    ...(charts.length === 0 ? [] : [chartsMarkup(charts)]),
    ...(details.length === 0 ? [] : [detailsMarkup(details)]),
    '</main>',
    element('footer', {}, textElement('p', `Started at ${report.startedAt}`)),
    '</html>\n',
  ].join('\n')
}

function chartsMarkup(charts: readonly Chart[]): string {
  const all = charts.map(({ title, svg }) => scrollable(title, svg))
  return element('section', {}, '<h2>Charts</h2>', element('div', { class: 'charts' }, ...all))
}

function detailsMarkup(details: readonly ReportSection[]): string {
  const summary = textElement('summary', 'Details of each case')
  return element('details', {}, summary, ...details.map(sectionMarkup))
}

function sectionMarkup({ title, description, head, rows, notes }: ReportSection): string {
  // The empty corner of a table is not a header.
  const cell = (tag: string, text: string): string => textElement(text === '' ? 'td' : tag, text)
  const row = (tag: string, cells: readonly string[]): string =>
    element('tr', {}, ...cells.map((text) => cell(tag, text)))
  const table = element('table', {}, row('th', head), ...rows.map((cells) => row('td', cells)))
  return element(
    'section',
    {},
    textElement('h2', title),
    textElement('p', description),
    scrollable(title, table),
    ...notes.map((note) => textElement('p', note)),
  )
}

/** A keyboard can scroll only an element that takes the focus. */
function scrollable(label: string, markup: string): string {
  return element(
    'div',
    { class: 'scroll', role: 'group', 'aria-label': label, tabindex: 0 },
    markup,
  )
}

function textElement(name: string, text: string): string {
  return element(name, {}, escapeMarkup(text))
}
