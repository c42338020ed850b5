// The scenario runs in real time and mostly waits for timeouts, so its runs overlap.
import { describe, it } from 'vitest'
import { LiveTimeline } from '../../../scenarios/lib/live-timeline.ts'
import { streamsInstanceLoss } from '../../../scenarios/streams/streams-scenarios.ts'

const run = (play = streamsInstanceLoss.play!) => play(new LiveTimeline({ isSilent: true }))

describe.concurrent('streams-instance-loss', () => {
  it('counts every click once, and aborts the results of the killed instance', async ({
    expect,
  }) => {
    const { checks, figures } = await run()
    expect(checks.filter(({ passed }) => !passed)).toEqual([])
    expect(figures).toMatchObject({ 'clicks sent': 1440, 'clicks counted': 1440 })
    expect(figures!['aborted results']).toBeGreaterThan(0)
  })

  it.for(streamsInstanceLoss.twins)('fails with the twin $name', async (twin, { expect }) => {
    const { checks } = await run(await twin.load!())
    const failed = checks.filter(({ passed }) => !passed).map(({ name }) => name)
    expect(failed).toContain(twin.mustFail![0])
  })
})
