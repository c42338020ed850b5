import { element, escapeMarkup } from '../../src/base/markup.ts'
import { formatNumber } from './metrics.ts'
import type { Spread } from './report.ts'
import {
  AXIS_HEIGHT,
  axisOf,
  CHARACTER_WIDTH,
  frame,
  line,
  MARGIN,
  PLOT_TOP,
  text,
  WIDTH,
} from './svg-charts.ts'

const PLOT = { left: 80, right: WIDTH - 2 * MARGIN, top: PLOT_TOP + 8, bottom: PLOT_TOP + 320 }
const LABEL = { height: 13, gap: 6 }
const RADIUS = 4

export interface ScatterData {
  readonly title: string
  readonly xTitle: string
  readonly yTitle: string
  /** Whether a line connects the points of a series. */
  readonly isOrdered: boolean
  readonly series: readonly {
    readonly name: string
    readonly points: readonly { readonly label: string; readonly x: Spread; readonly y: Spread }[]
  }[]
}

interface Box {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

/** Labelled points with whiskers on both axes. */
export function scatterChart(data: ScatterData): string {
  const { left, right, top, bottom } = PLOT
  const all = data.series.flatMap(({ points }) => points)
  const xAxis = axisOf(
    all.map((point) => point.x),
    [left, right],
  )
  const yAxis = axisOf(
    all.map((point) => point.y),
    [bottom, top],
  )
  const [x, y] = [xAxis.scale, yAxis.scale]
  const titleOf = (title: string, isLog: boolean): string => (isLog ? `${title}, log scale` : title)
  const axes = [
    ...xAxis.ticks.flatMap((tick) => [
      line('grid', x(tick), top, x(tick), bottom),
      text(formatNumber(tick), x(tick), bottom + 18, 'middle'),
    ]),
    ...yAxis.ticks.flatMap((tick) => [
      line('grid', left, y(tick), right, y(tick)),
      text(formatNumber(tick), left - 8, y(tick) + 4, 'end'),
    ]),
    text(titleOf(data.xTitle, xAxis.isLog), (left + right) / 2, bottom + 36, 'middle'),
    element(
      'g',
      { transform: `translate(${MARGIN + 8} ${(top + bottom) / 2}) rotate(-90)` },
      text(titleOf(data.yTitle, yAxis.isLog), 0, 0, 'middle'),
    ),
  ]
  const marks = data.series.flatMap(({ name, points }, index) => {
    const path = points.map((at) => `${x(at.x.median).toFixed(1)},${y(at.y.median).toFixed(1)}`)
    const curve = element('polyline', { class: `curve s${index}`, points: path.join(' ') })
    const dots = points.flatMap((point) => {
      const [cx, cy] = [x(point.x.median), y(point.y.median)]
      const tip =
        `${name}, ${point.label}: ${data.xTitle} ${formatNumber(point.x.median)}, ` +
        `${data.yTitle} ${formatNumber(point.y.median)}`
      return [
        line(`s${index}`, cx, y(point.y.min), cx, y(point.y.max)),
        line(`s${index}`, x(point.x.min), cy, x(point.x.max), cy),
        element(
          'circle',
          { class: `s${index}`, cx, cy, r: RADIUS },
          element('title', {}, escapeMarkup(tip)),
        ),
      ]
    })
    return data.isOrdered ? [curve, ...dots] : dots
  })
  const labels = placeLabels(
    all.map((point) => ({ label: point.label, cx: x(point.x.median), cy: y(point.y.median) })),
  )
  return frame(data, bottom + AXIS_HEIGHT + 4, [...axes, ...marks, ...labels])
}

/** Puts each label at a free corner of its point. Without one, only the tooltip names the point. */
function placeLabels(
  points: readonly { readonly label: string; readonly cx: number; readonly cy: number }[],
): readonly string[] {
  const { height, gap } = LABEL
  const taken: Box[] = points.map(({ cx, cy }) => {
    return { x: cx - RADIUS, y: cy - RADIUS, width: 2 * RADIUS, height: 2 * RADIUS }
  })
  const isFree = (box: Box): boolean =>
    box.x >= PLOT.left &&
    box.x + box.width <= WIDTH &&
    box.y + height <= PLOT.bottom &&
    !taken.some((other) => overlaps(box, other))
  return points.flatMap(({ label, cx, cy }) => {
    const width = label.length * CHARACTER_WIDTH
    const box = [cy - RADIUS - height, cy + RADIUS]
      .flatMap((y) => [cx - gap - width, cx + gap].map((x) => ({ x, y, width, height })))
      .find(isFree)
    if (box === undefined) return []
    taken.push(box)
    const isLeft = box.x < cx
    return text(label, isLeft ? cx - gap : box.x, box.y + height - 3, isLeft ? 'end' : 'start')
  })
}

function overlaps(a: Box, b: Box): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height
}
