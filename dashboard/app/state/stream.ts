import { useEffect, useState } from 'preact/hooks'
import { FEED_LENGTH, type FeedItem } from '../../model/feed-item.ts'
import { applyPatch, EMPTY_FRAME } from '../../model/frame-patch.ts'
import type { StreamMessage } from '../../model/page-data.ts'
import type { Dashboard } from './context.ts'
import { LagHistory } from './lag-history.ts'

const RECONNECT_MS = 1000

interface StreamState extends Pick<Dashboard, 'frame' | 'feed' | 'lagHistory' | 'isBusy'> {
  readonly connection: 'connecting' | 'live' | 'lost'
}

/**
 * Follows the server's stream while the page is visible. Hidden tabs would cost the cluster CPU
 * time, and would use up the browser's six connections per host. An overview has no records
 * or messages, and under load the offsets of its logs are out of date.
 */
export function useStream(isOverview: boolean): StreamState {
  const [state, setState] = useState<StreamState>(() => ({
    connection: 'connecting',
    frame: EMPTY_FRAME,
    feed: [],
    lagHistory: new LagHistory(),
  }))
  const { lagHistory } = state
  useEffect(() => {
    let source: EventSource | null = null
    let timer: number | undefined
    const disconnect = (): void => {
      source?.close()
      clearTimeout(timer)
    }
    const connect = (): void => {
      disconnect()
      if (document.hidden) return

      let frame = EMPTY_FRAME
      let feed: readonly FeedItem[] = []
      source = new EventSource(isOverview ? 'api/stream?overview' : 'api/stream')
      source.onmessage = ({ data }: MessageEvent<string>) => {
        const message = JSON.parse(data) as StreamMessage
        frame = applyPatch(frame, message.patch)
        feed = mergeFeed(feed, message.feed)
        lagHistory.add(frame)
        setState({ connection: 'live', frame, feed, lagHistory, isBusy: message.isBusy })
      }
      // The browser's own reconnection would keep the old frame, but a new stream starts empty.
      source.onerror = () => {
        disconnect()
        setState((last) => ({ ...last, connection: 'lost' }))
        timer = setTimeout(connect, RECONNECT_MS)
      }
    }
    connect()
    document.addEventListener('visibilitychange', connect)
    return () => {
      document.removeEventListener('visibilitychange', connect)
      disconnect()
    }
  }, [lagHistory, isOverview])
  return state
}

function mergeFeed(feed: readonly FeedItem[], changed: readonly FeedItem[]): readonly FeedItem[] {
  if (changed.length === 0) return feed
  const byId = new Map([...feed, ...changed].map((item) => [item.id, item]))
  return [...byId.values()].slice(-FEED_LENGTH)
}
