// Groups page views into visits, without a broker. Run with: node --test
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  Serdes,
  SessionWindows,
  StreamsBuilder,
  Suppressed,
  TopologyTestDriver,
} from 'kafkette/streams'

const MINUTE_MS = 60_000
const visitSerde = Serdes.json<{ views: number; minutes: number }>()

const builder = new StreamsBuilder()
builder
  .stream('page-views')
  .groupByKey()
  // A visit ends after 30 minutes without a view. The grace period admits out-of-order views.
  .windowedBy(SessionWindows.of({ inactivityGapMs: 30 * MINUTE_MS, graceMs: 30 * MINUTE_MS }))
  .count()
  // Otherwise every view would emit an update, and every merge a tombstone for the old session.
  .suppress(Suppressed.untilWindowCloses())
  .toStream()
  .map(({ key, window }, views) => [
    key,
    { views, minutes: (window.endMs - window.startMs) / MINUTE_MS },
  ])
  .to('visits', { valueSerde: visitSerde })

test('emits each visit once, when it can no longer change', (t) => {
  const driver = new TopologyTestDriver(builder.build())
  t.after(() => driver.close())
  const pageViews = driver.createInputTopic('page-views')
  const visits = driver.createOutputTopic('visits', { valueSerde: visitSerde })

  pageViews.pipeInput('ada', '/home', 0)
  pageViews.pipeInput('bob', '/home', 5 * MINUTE_MS)
  // After a gap of 50 minutes, Ada has a second session.
  pageViews.pipeInput('ada', '/checkout', 50 * MINUTE_MS)
  // This out-of-order view is within 30 minutes of both sessions, so it merges them.
  pageViews.pipeInput('ada', '/lamps', 25 * MINUTE_MS)
  assert.ok(visits.isEmpty())

  // A later record advances stream time, which closes the sessions.
  pageViews.pipeInput('eve', '/home', 120 * MINUTE_MS)
  assert.deepEqual(visits.readKeyValuesToList(), [
    { key: 'bob', value: { views: 1, minutes: 0 } },
    { key: 'ada', value: { views: 3, minutes: 50 } },
  ])
})
