/** The ratio of simulated to real time. `auto` slows down while there is activity to watch. */
export type Speed = number | 'auto'

export function formatSpeed(speed: Speed): string {
  if (speed === 'auto') return 'Auto'
  return speed < 1 ? `1/${Math.round(1 / speed)}×` : `${speed}×`
}
