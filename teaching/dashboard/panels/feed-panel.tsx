import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { formatElapsed } from '../format.ts'
import { useDashboard } from '../state/context.ts'

export function FeedPanel(): JSX.Element {
  const { feed } = useDashboard()
  return useMemo(
    () => (
      <section class="feed" aria-labelledby="feed-title">
        <h2 id="feed-title">Events</h2>
        {feed.length === 0 && <p class="empty">Nothing has happened yet.</p>}
        <ol tabIndex={0} aria-label="Events, newest first">
          {feed.toReversed().map(({ id, atMs, level, text }) => (
            <li key={id} class={`level-${level}`}>
              <span class="time">{formatElapsed(atMs)}</span>
              <span>{text}</span>
            </li>
          ))}
        </ol>
      </section>
    ),
    [feed],
  )
}
