import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import UPlot from 'uplot'
import { formatElapsed, formatElapsedMs, formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import type { LagPoint } from '../../state/lag-history.ts'

const HEIGHT = 240
const FONT = '12px system-ui, sans-serif'

export function LagChart({ points }: { readonly points: readonly LagPoint[] }): JSX.Element {
  const isTrace = useDashboard().trace !== undefined
  const container = useRef<HTMLDivElement>(null)
  const chart = useRef<UPlot | null>(null)
  useLayoutEffect(() => {
    const element = container.current
    if (element === null) return undefined
    const plot = new UPlot(chartOptions(element, isTrace), [[], []], element)
    const resize = new ResizeObserver(() =>
      plot.setSize({ width: element.clientWidth, height: HEIGHT }),
    )
    const repaint = new MutationObserver(() => plot.redraw(false))
    resize.observe(element)
    repaint.observe(document.documentElement, { attributeFilter: ['data-theme'] })
    chart.current = plot
    return () => {
      resize.disconnect()
      repaint.disconnect()
      plot.destroy()
    }
  }, [])
  const last = points.at(-1)
  useLayoutEffect(() => {
    chart.current?.setData([points.map(({ atMs }) => atMs / 1000), points.map(({ lag }) => lag)])
  }, [points])
  const peak = Math.max(0, ...points.map(({ lag }) => lag))
  const label =
    last === undefined
      ? 'The chart starts when the group commits an offset.'
      : `Lag over time: now ${formatNumber(last.lag)} records, at most ${formatNumber(peak)}.`
  return (
    <figure>
      <div class="chart" ref={container} aria-hidden="true" />
      <figcaption class="muted">{label}</figcaption>
    </figure>
  )
}

function chartOptions(element: HTMLElement, isTrace: boolean): UPlot.Options {
  // A canvas cannot use CSS variables, so each redraw looks up the theme's colours.
  const colour = (name: string) => (): string => getComputedStyle(element).getPropertyValue(name)
  const line = { stroke: colour('--line'), width: 1 }
  const axis = { font: FONT, stroke: colour('--muted'), grid: line, ticks: line }
  return {
    width: element.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { time: false, range: (_, min, max) => [min, Math.max(max, min + (isTrace ? 0.01 : 10))] },
      y: { range: (_, __, max) => [0, Math.max(10, max * 1.1)] },
    },
    axes: [
      {
        ...axis,
        space: 70,
        incrs: isTrace ? undefined : [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600, 86_400],
        values: (_, ticks) =>
          ticks.map((seconds) =>
            isTrace ? formatElapsedMs(seconds * 1000) : formatElapsed(seconds * 1000).slice(0, -2),
          ),
      },
      { ...axis, size: 80, values: (_, ticks) => ticks.map(formatNumber) },
    ],
    series: [{}, { stroke: colour('--accent'), fill: colour('--accent-back'), width: 3 }],
  }
}
