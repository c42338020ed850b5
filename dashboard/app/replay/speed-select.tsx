import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { formatSpeed, type Speed } from './format-speed.ts'

interface SpeedSelectProps<Choice> {
  readonly speeds: readonly Choice[]
  readonly speed: Choice
  readonly onChange: (speed: Choice) => void
}

export function SpeedSelect<Choice extends Speed>(props: SpeedSelectProps<Choice>): JSX.Element {
  const { speeds, speed, onChange } = props
  const options = useMemo(
    () =>
      speeds.map((each) => (
        <option key={each} value={String(each)}>
          {formatSpeed(each)}
        </option>
      )),
    [speeds],
  )
  return (
    <select
      aria-label="Speed"
      title="Speed (- and +)"
      value={String(speed)}
      onChange={({ currentTarget }) => onChange(speeds[currentTarget.selectedIndex] ?? speed)}
    >
      {options}
    </select>
  )
}
