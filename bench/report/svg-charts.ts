// Static SVG charts that follow the viewer's colour scheme. Whiskers show the min and max.
import { scaleLinear, scaleLog, scalePoint } from 'd3-scale'
import { element, escapeMarkup } from '../../src/base/markup.ts'
import { formatNumber, type MetricName } from './metrics.ts'
import type { CaseResult, Spread } from './report.ts'

export const WIDTH = 720
export const MARGIN = 16
export const PLOT_TOP = 64
export const AXIS_HEIGHT = 44
const CURVE_HEIGHT = 220
const TICK_LABEL_WIDTH = 64
/** `from` and `to` are percentages of the chart's width. The rest is room for a bar's value. */
const BAR = { height: 13, gap: 3, rowGap: 8, from: 3, to: 84, ticks: 4 }
const LINE_HEIGHT = 16
/** An estimate for 12 px text, which cannot be measured without a browser. */
export const CHARACTER_WIDTH = 6.4
/** The part of a label that fits on one line on a phone. */
const LABEL_LINE = /\S.{0,51}(?=\s|$)|\S{52}/g
const TICKS = 5
/** A curve whose values span more than this factor gets a logarithmic axis. */
const LOG_SPAN = 50

const LEGEND_ROW_HEIGHT = 18
const LIGHT = ['#1f6feb', '#d9730d', '#1a7f37', '#bf3989', '#8250df', '#57606a']
const DARK = ['#58a6ff', '#f0a04b', '#56d364', '#ff80c8', '#bc8cff', '#b1bac4']
export const SERIES_COLOURS = LIGHT.length

const palette = (paper: string, ink: string, grid: string, series: readonly string[]): string =>
  `.chart .paper{fill:${paper}}.chart text{fill:${ink};stroke:${paper}}.chart .grid{stroke:${grid}}` +
  `.chart .rule{stroke:${ink}}.chart .reference{stroke:${ink};stroke-dasharray:3}` +
  series.map((colour, index) => `.chart .s${index}{fill:${colour};stroke:${colour}}`).join('')
const STYLE =
  '.chart text{font-family:system-ui,sans-serif;font-size:12px;stroke-width:3;paint-order:stroke}' +
  '.chart .title{font-size:15px;font-weight:600}.chart polyline.curve{fill:none;stroke-width:2}' +
  palette('#fff', '#1f2328', '#d8dee4', LIGHT) +
  `@media(prefers-color-scheme:dark){${palette('#0d1117', '#e6edf3', '#30363d', DARK)}}`

/** Pixels, or a percentage of the chart's width. */
type X = number | string

interface Axis {
  readonly scale: (value: number) => number
  readonly ticks: readonly number[]
  readonly isLog: boolean
}

export interface ChartData {
  readonly title: string
  /** The bars' rows, or the curve's points. */
  readonly labels: readonly string[]
  readonly series: readonly {
    readonly name: string
    /** By label. */
    readonly values: readonly (Spread | null | undefined)[]
  }[]
}

/** A series for each side, with a value for each case. */
export function seriesOf(cases: readonly CaseResult[], metric: MetricName): ChartData['series'] {
  return cases[0]!.sides.map(({ name }, index) => ({
    name,
    values: cases.map(({ sides }) => sides[index]?.summary[metric]),
  }))
}

/** A standalone SVG of ratios with their ranges, and a line at 1. `legend` says what they compare. */
export function ratioChart(
  title: string,
  legend: string,
  ratios: readonly (Spread & { readonly label: string })[],
): string {
  const labels = ratios.map(({ label }) => label)
  return barChart({ title, labels, series: [{ name: legend, values: ratios }] }, 1)
}

/**
 * `reference` draws a line at that value. Horizontal positions are percentages, so a narrow page
 * shortens the bars and does not shrink the text.
 */
export function barChart(data: ChartData, reference?: number): string {
  const highest = Math.max(reference ?? 0, ...spreadsOf(data).map(({ max }) => max))
  const scale = scaleLinear([0, highest || 1], [BAR.from, BAR.to]).nice(BAR.ticks)
  const x = (value: number): string => `${scale(value).toFixed(1)}%`

  const rows: string[] = []
  let y = PLOT_TOP
  for (const [row, label] of data.labels.entries()) {
    for (const part of label.match(LABEL_LINE) ?? []) {
      y += LINE_HEIGHT
      rows.push(element('text', { x: x(0), dx: 4, y: y - 4 }, escapeMarkup(part)))
    }
    for (const [index, { values }] of data.series.entries()) {
      const value = values[row]
      if (!value) continue
      const { median, min, max } = value
      const width = `${(scale(median) - BAR.from).toFixed(1)}%`
      const middle = y + BAR.height / 2
      rows.push(
        element('rect', { class: `s${index}`, x: x(0), y, width, height: BAR.height }),
        line('rule', x(min), middle, x(max), middle),
        element('text', { x: x(max), dx: 6, y: middle + 4 }, formatNumber(median)),
      )
      y += BAR.height + BAR.gap
    }
    y += BAR.rowGap
  }

  const grid = scale
    .ticks(BAR.ticks)
    .flatMap((tick) => [
      line('grid', x(tick), PLOT_TOP, x(tick), y),
      text(formatNumber(tick), x(tick), y + LINE_HEIGHT, 'middle'),
    ])
  const rule =
    reference === undefined ? [] : [line('reference', x(reference), PLOT_TOP, x(reference), y)]
  return frame(data, y + AXIS_HEIGHT - MARGIN, [...grid, ...rule, ...rows], { isFluid: true })
}

/** The points are evenly spaced, whatever their labels. */
export function curveChart(data: ChartData, axisLabel: string): string {
  const [left, bottom] = [MARGIN + TICK_LABEL_WIDTH, PLOT_TOP + CURVE_HEIGHT]
  const { scale: y, ticks, isLog } = axisOf(spreadsOf(data), [bottom, PLOT_TOP])
  const x = scalePoint([...data.labels.keys()], [left, WIDTH - MARGIN]).padding(0.4)
  const axes = [
    ...ticks.flatMap((tick) => [
      line('grid', left, y(tick), WIDTH - MARGIN, y(tick)),
      text(formatNumber(tick), left - 8, y(tick) + 4, 'end'),
    ]),
    ...data.labels.map((label, index) => text(label, x(index)!, bottom + 18, 'middle')),
    text(axisLabel, (left + WIDTH - MARGIN) / 2, bottom + 36, 'middle'),
  ]
  const curves = data.series.flatMap(({ values }, index) => {
    const points = values.flatMap((value, at) => (value ? [{ ...value, cx: x(at)! }] : []))
    const path = points.map(({ cx, median }) => `${cx.toFixed(1)},${y(median).toFixed(1)}`)
    return [
      element('polyline', { class: `curve s${index}`, points: path.join(' ') }),
      ...points.flatMap(({ cx, median, min, max }) => [
        line(`s${index}`, cx, y(min), cx, y(max)),
        element(
          'circle',
          { class: `s${index}`, cx, cy: y(median), r: 3 },
          element('title', {}, formatNumber(median)),
        ),
      ]),
    ]
  })
  const title = isLog ? `${data.title}, log scale` : data.title
  return frame({ ...data, title }, bottom + AXIS_HEIGHT + 4, [...axes, ...curves])
}

/** A scale that covers the values, with its ticks. */
export function axisOf(values: readonly Spread[], range: readonly [number, number]): Axis {
  const lowest = Math.min(...values.map(({ min }) => min))
  const highest = Math.max(...values.map(({ max }) => max))
  if (lowest > 0 && highest / lowest > LOG_SPAN) {
    const scale = scaleLog([lowest, highest], range).nice()
    const ticks = scale.ticks().filter((tick) => tick.toExponential(0).startsWith('1e'))
    return { scale, ticks, isLog: true }
  }
  const scale = scaleLinear([0, highest || 1], range).nice(TICKS)
  return { scale, ticks: scale.ticks(TICKS), isLog: false }
}

/** A legend that needs several rows moves the body down. A fluid chart is not scaled to its box. */
export function frame(
  {
    title,
    series,
  }: { readonly title: string; readonly series: readonly { readonly name: string }[] },
  bodyHeight: number,
  body: readonly string[],
  { isFluid = false } = {},
): string {
  let [x, shift] = [MARGIN, 0]
  const legend = series.flatMap(({ name }, index) => {
    if (x > MARGIN && x + 16 + name.length * CHARACTER_WIDTH > WIDTH) {
      x = MARGIN
      shift += LEGEND_ROW_HEIGHT
    }
    const from = x
    x += 40 + name.length * CHARACTER_WIDTH
    const swatch = element('rect', {
      class: `s${index}`,
      x: from,
      y: 38 + shift,
      width: 10,
      height: 10,
    })
    return [swatch, text(name, from + 16, 47 + shift)]
  })
  const height = bodyHeight + shift
  const size = { ...(!isFluid && { viewBox: `0 0 ${WIDTH} ${height}` }), width: WIDTH, height }
  return element(
    'svg',
    {
      xmlns: 'http://www.w3.org/2000/svg',
      class: 'chart',
      role: 'img',
      'aria-label': title,
      ...size,
    },
    element('style', {}, STYLE),
    element('rect', { class: 'paper', width: '100%', height }),
    element('text', { class: 'title', x: MARGIN, y: 24 }, escapeMarkup(title)),
    ...legend,
    ...(shift === 0 ? body : [element('g', { transform: `translate(0 ${shift})` }, ...body)]),
  )
}

function spreadsOf({ series }: ChartData): readonly Spread[] {
  return series.flatMap(({ values }) => values.flatMap((value) => value ?? []))
}

export function line(className: string, x1: X, y1: number, x2: X, y2: number): string {
  return element('line', { class: className, x1, y1, x2, y2 })
}

export function text(content: string, x: X, y: number, anchor = 'start'): string {
  return element('text', { x, y, 'text-anchor': anchor }, escapeMarkup(content))
}
