import { expect, it, vi } from 'vitest'
import { EventFeed } from '../../../../dashboard/frames/event-feed.ts'
import { FEED_LENGTH } from '../../../../dashboard/model/feed-item.ts'

const texts = (feed: EventFeed, version = 0) => feed.since(version).map(({ text }) => text)

it('counts the events of a burst instead of formatting them, and keeps other kinds apart', () => {
  const feed = new EventFeed()
  const describe = vi.fn(() => ['info', 'elected'] as const)
  for (let index = 0; index < 10_000; index += 1) feed.add(index / 10, 'election', describe)
  feed.add(999, 'fencing', () => ['problem', 'fenced'])
  expect(describe).toHaveBeenCalledTimes(6)
  expect(texts(feed).slice(5)).toEqual(['elected', '9994 more election events', 'fenced'])

  const { version } = feed
  const summary = feed.since(0)[6]!
  feed.add(999, 'election', describe)
  feed.add(1000, 'election', describe)
  expect(texts(feed, version)).toEqual(['9995 more election events', 'elected'])
  expect(feed.since(version)[0]!.id).toBe(summary.id)
})

it('keeps only the latest items, and shortens long ones', () => {
  const feed = new EventFeed()
  for (let index = 0; index < 1000; index += 1) feed.note(index, 'fault', ['info', String(index)])
  feed.note(1000, 'fault', ['info', 'x'.repeat(32_000)])
  expect(texts(feed)).toHaveLength(FEED_LENGTH)
  expect(texts(feed).slice(-2)).toEqual(['999', `${'x'.repeat(400)}…`])
})
