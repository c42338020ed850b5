// Static SVG charts that follow the viewer's colour scheme. Whiskers show the min and max.
import { scaleLinear, scaleLog, scalePoint } from 'd3-scale'
import { element, escapeMarkup } from '../../src/base/markup.ts'
import { formatNumber } from './metrics.ts'
import type { Spread } from './report.ts'

export const WIDTH = 720
export const MARGIN = 16
export const PLOT_TOP = 64
export const AXIS_HEIGHT = 44
const CURVE_HEIGHT = 220
const BAR = { height: 14, gap: 2, rowGap: 12, labelWidth: 64 }
/** An estimate for 12 px text, which cannot be measured without a browser. */
export const CHARACTER_WIDTH = 6.4
const MAX_LABEL_CHARS = 60
const TICKS = 5
/** A curve whose values span more than this factor gets a logarithmic axis. */
const LOG_SPAN = 50

const LEGEND_ROW_HEIGHT = 18
const LIGHT = ['#1f6feb', '#d9730d', '#1a7f37', '#bf3989', '#8250df', '#57606a']
const DARK = ['#58a6ff', '#f0a04b', '#56d364', '#ff80c8', '#bc8cff', '#b1bac4']
export const SERIES_COLOURS = LIGHT.length

const palette = (paper: string, ink: string, grid: string, series: readonly string[]): string =>
  `.chart .paper{fill:${paper}}.chart text{fill:${ink}}.chart .grid{stroke:${grid}}` +
  `.chart .rule{stroke:${ink}}.chart .reference{stroke:${ink};stroke-opacity:.45;stroke-dasharray:3}` +
  series.map((colour, index) => `.chart .s${index}{fill:${colour};stroke:${colour}}`).join('')
const STYLE =
  '.chart text{font-family:system-ui,sans-serif;font-size:12px}' +
  '.chart .title{font-size:15px;font-weight:600}.chart polyline.curve{fill:none;stroke-width:2}' +
  palette('#fff', '#1f2328', '#d8dee4', LIGHT) +
  `@media(prefers-color-scheme:dark){${palette('#0d1117', '#e6edf3', '#30363d', DARK)}}`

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

/** `reference` draws a line at that value. */
export function barChart(data: ChartData, reference?: number): string {
  const labels = data.labels.map((label) =>
    label.length > MAX_LABEL_CHARS ? `${label.slice(0, MAX_LABEL_CHARS - 3)}...` : label,
  )
  const left = MARGIN + 8 + Math.max(...labels.map(({ length }) => length)) * CHARACTER_WIDTH
  const barsHeight = data.series.length * (BAR.height + BAR.gap)
  const bottom = PLOT_TOP + labels.length * (barsHeight + BAR.rowGap)
  const highest = Math.max(reference ?? 0, ...spreadsOf(data).map(({ max }) => max))
  const x = scaleLinear([0, highest || 1], [left, WIDTH - BAR.labelWidth]).nice(TICKS)
  const grid = x
    .ticks(TICKS)
    .flatMap((tick) => [
      line('grid', x(tick), PLOT_TOP, x(tick), bottom),
      text(formatNumber(tick), x(tick), bottom + 16, 'middle'),
    ])
  if (reference !== undefined)
    grid.push(line('reference', x(reference), PLOT_TOP, x(reference), bottom))
  const rows = labels.flatMap((label, row) => {
    const top = PLOT_TOP + row * (barsHeight + BAR.rowGap) + BAR.rowGap / 2
    const bars = data.series.flatMap(({ values }, index) => {
      const value = values[row]
      if (!value) return []
      const y = top + index * (BAR.height + BAR.gap)
      const middle = y + BAR.height / 2
      const width = x(value.median) - left
      return [
        element('rect', { class: `s${index}`, x: left, y, width, height: BAR.height - 1 }),
        line('rule', x(value.min), middle, x(value.max), middle),
        text(formatNumber(value.median), x(value.max) + 6, middle + 4),
      ]
    })
    return [text(label, left - 8, top + barsHeight / 2 + 3, 'end'), ...bars]
  })
  return frame(data, bottom + AXIS_HEIGHT - MARGIN, [...grid, ...rows])
}

/** The points are evenly spaced, whatever their labels. */
export function curveChart(data: ChartData, axisLabel: string): string {
  const [left, bottom] = [MARGIN + BAR.labelWidth, PLOT_TOP + CURVE_HEIGHT]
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

/** A legend that needs several rows moves the body down. */
export function frame(
  {
    title,
    series,
  }: { readonly title: string; readonly series: readonly { readonly name: string }[] },
  bodyHeight: number,
  body: readonly string[],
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
  const size = { viewBox: `0 0 ${WIDTH} ${height}`, width: WIDTH, height }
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
    element('rect', { class: 'paper', width: WIDTH, height }),
    element('text', { class: 'title', x: MARGIN, y: 24 }, escapeMarkup(title)),
    ...legend,
    ...(shift === 0 ? body : [element('g', { transform: `translate(0 ${shift})` }, ...body)]),
  )
}

function spreadsOf({ series }: ChartData): readonly Spread[] {
  return series.flatMap(({ values }) => values.flatMap((value) => value ?? []))
}

export function line(className: string, x1: number, y1: number, x2: number, y2: number): string {
  return element('line', { class: className, x1, y1, x2, y2 })
}

export function text(content: string, x: number, y: number, anchor = 'start'): string {
  return element('text', { x, y, 'text-anchor': anchor }, escapeMarkup(content))
}
