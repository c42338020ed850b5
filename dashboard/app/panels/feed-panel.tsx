import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { useDashboard, useTimeFormat } from '../state/context.ts'

export function FeedPanel(): JSX.Element {
  const { feed } = useDashboard()
  const formatTime = useTimeFormat()
  return useMemo(
    () => (
      <section class="feed" aria-labelledby="feed-title">
        <h2 id="feed-title">Events</h2>
        {feed.length === 0 && <p class="empty">Nothing has happened yet.</p>}
        <ol tabIndex={0} aria-label="Events, newest first">
          {feed.toReversed().map(({ id, atMs, level, text }) => (
            <li key={id} class={`level-${level}`}>
              <span class="time">{formatTime(atMs)}</span>
              <span>{text}</span>
            </li>
          ))}
        </ol>
      </section>
    ),
    [feed, formatTime],
  )
}
