import type { JSX } from 'preact'
import type { CountedWindow, WindowRun } from '../../../../dashboard/model/index.ts'

const TICK_MS = 500
/** The count at the top of the chart, unless a window has more records. */
const MIN_TOP_COUNT = 10
/** Vertical positions, in percent of the chart's height. */
const Y = { title: 9, plot: 12, topCount: 27, zero: 78, input: 84, axis: 88, tick: 98 }

interface Scale {
  x(timeMs: number): string
  y(count: number): string
}

interface RunChartProps {
  readonly run: WindowRun
  /** The length of the time axis. All runs share it, so that they can be compared. */
  readonly spanMs: number
  readonly label: string
}

/** Plots the count of each window over time. Coordinates are percentages, so text does not scale. */
export function RunChart({ run, spanMs, label }: RunChartProps): JSX.Element {
  const counts = run.windows.flatMap(({ results }) => results.map(({ count }) => count))
  const topCount = Math.max(MIN_TOP_COUNT, ...counts)
  const scale: Scale = {
    x: (timeMs) => `${(100 * timeMs) / spanMs}%`,
    y: (count) => `${Y.zero - ((Y.zero - Y.topCount) * count) / topCount}%`,
  }
  const tickMs = TICK_MS * Math.ceil(spanMs / TICK_MS / 10)
  const ticksMs = Array.from({ length: Math.ceil(spanMs / tickMs) }, (_, index) => index * tickMs)
  return (
    <svg class="run-chart" role="img" aria-label={label}>
      {run.windows.map((window) => (
        <WindowBand key={window.startMs} window={window} scale={scale} />
      ))}
      {run.commitsMs.map((atMs, index) => (
        <line
          key={index}
          class="commit"
          x1={scale.x(atMs)}
          x2={scale.x(atMs)}
          y1={`${Y.plot}%`}
          y2={`${Y.axis}%`}
        />
      ))}
      <line class="axis" x1="0" x2="100%" y1={`${Y.axis}%`} y2={`${Y.axis}%`} />
      {ticksMs.map((timeMs) => (
        <text key={timeMs} class="tick" x={scale.x(timeMs)} y={`${Y.tick}%`}>
          {timeMs / 1000} s
        </text>
      ))}
      {run.windows.map((window) => (
        <RunningCount key={window.startMs} window={window} scale={scale} nowMs={run.elapsedMs} />
      ))}
      {run.windows.map((window) => (
        <Results key={window.startMs} window={window} scale={scale} />
      ))}
    </svg>
  )
}

interface WindowProps {
  readonly window: CountedWindow
  readonly scale: Scale
}

function WindowBand({ window, scale }: WindowProps): JSX.Element {
  const { startMs, endMs, inputsMs } = window
  return (
    <>
      <rect
        class="band"
        x={scale.x(startMs)}
        width={scale.x(endMs - startMs)}
        height={`${Y.axis}%`}
      />
      <text class="title" x={scale.x(startMs)} dx="0.4em" y={`${Y.title}%`}>
        <tspan class="wide-only">Window</tspan> {startMs / 1000}–{endMs / 1000} s
      </text>
      {inputsMs.map((timeMs) => (
        <circle key={timeMs} class="input" cx={scale.x(timeMs)} cy={`${Y.input}%`} r="3" />
      ))}
    </>
  )
}

/** A step line that rises with each input record, and ends at the window's final result. */
function RunningCount({ window, scale, nowMs }: WindowProps & { nowMs: number }): JSX.Element {
  const { inputsMs, results } = window
  const endMs = results.find(({ isFinal }) => isFinal)?.atMs ?? nowMs
  return (
    <g class="running">
      {inputsMs.map((timeMs, index) => {
        const x = scale.x(timeMs)
        const y = scale.y(index + 1)
        return (
          <g key={timeMs}>
            <line x1={x} x2={x} y1={scale.y(index)} y2={y} />
            <line x1={x} x2={scale.x(inputsMs[index + 1] ?? endMs)} y1={y} y2={y} />
          </g>
        )
      })}
    </g>
  )
}

function Results({ window, scale }: WindowProps): JSX.Element {
  return (
    <>
      {window.results.map(({ atMs, count, isFinal }, index) => (
        <g key={index} class={isFinal ? 'final' : 'intermediate'}>
          <circle cx={scale.x(atMs)} cy={scale.y(count)} r={isFinal ? 6 : 4.5} />
          <text x={scale.x(atMs)} y={scale.y(count)} dx="-0.3em" dy="-0.5em">
            {count}
          </text>
        </g>
      ))}
    </>
  )
}
