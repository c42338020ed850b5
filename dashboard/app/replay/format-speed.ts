/** Simulated time per real time. `auto` is slow motion while there is something to watch. */
export type Speed = number | 'auto'

export function formatSpeed(speed: Speed): string {
  if (speed === 'auto') return 'Auto'
  return speed < 1 ? `1/${Math.round(1 / speed)}×` : `${speed}×`
}
