import type { JSX } from 'preact'

/** Strokes on a grid of 16 by 16. */
const PATHS = {
  activity: 'M1 8h3l2.5-5.5 3 11L12 8h3',
  back: 'M10 3 5 8l5 5',
  brokenLink: 'M8 4l1-1a2.8 2.8 0 0 1 4 4l-1 1M8 12l-1 1a2.8 2.8 0 0 1-4-4l1-1M3.5 3.5l2 2m5 5 2 2',
  check: 'm3 8.5 3.5 3.5L13 4.5',
  close: 'm3.5 3.5 9 9m0-9-9 9',
  connector: 'M5.5 1.5v3m5-3v3m-7 0h9V7a4.5 4.5 0 0 1-9 0zM8 11.5v3',
  copy: 'M5.5 5.5h8v8h-8zm-3 5v-8h8',
  down: 'm4 6 4 4 4-4',
  first: 'M3.5 3v10M12.5 3.5 6.5 8l6 4.5z',
  fit: 'M2 6V2h4m4 0h4v4m0 4v4h-4m-4 0H2v-4',
  forward: 'm6 3 5 5-5 5',
  last: 'M12.5 3v10M3.5 3.5l6 4.5-6 4.5z',
  minus: 'M3 8h10',
  moon: 'M13.5 9.5a6 6 0 1 1-7-7 5 5 0 0 0 7 7',
  more: 'M2.5 7.6h.8v.8h-.8zm5.1 0h.8v.8h-.8zm5.1 0h.8v.8h-.8z',
  pause: 'M4.5 3h1v10h-1zm6 0h1v10h-1z',
  play: 'M4.5 2.5 13 8l-8.5 5.5z',
  plus: 'M3 8h10M8 3v10',
  power: 'M8 1.5V8M4.6 4a5.5 5.5 0 1 0 6.8 0',
  scissors:
    'M3.5 2.5a2 2 0 1 0 0 4 2 2 0 0 0 0-4m0 7a2 2 0 1 0 0 4 2 2 0 0 0 0-4M5.2 5.7 14 12.5M5.2 10.3 14 3.5',
  service: 'm8 1.5 5.7 3.2v6.6L8 14.5l-5.7-3.2V4.7z',
  sun: 'M8 5a3 3 0 1 0 0 6 3 3 0 0 0 0-6m0-4v1m0 12v1M1 8h1m12 0h1M3 3l.8.8m8.4 8.4.8.8M3 13l.8-.8m8.4-8.4L13 3',
  topic: 'M1.5 5h13v6h-13zM6 5v6m4-6v6',
} as const

export type IconName = keyof typeof PATHS

/** An icon is decorative: the control that contains it needs a name of its own. */
export function Icon({ name }: { readonly name: IconName }): JSX.Element {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  )
}
