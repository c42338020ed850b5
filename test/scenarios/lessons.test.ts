// Runs every lesson on the fixture. They mostly wait, so each has a cluster and they overlap.
// test/unit/lessons/catalogue.test.ts holds the simulator to the same answers, and
// test/sim/catalogue/live-lessons.test.ts disturbs the lessons.
import { describe, it, vi } from 'vitest'
import { isPortable, LESSONS } from '../../lessons/catalogue.ts'
import { NODE_LESSONS } from '../../lessons/node/node-lessons.ts'
import { recordRun } from '../../tools/lesson-recordings.ts'
import { DEFAULTS, EXPECTED_ANSWERS } from '../support/lessons/expected-answers.ts'
import { checkRecording, startLive } from '../support/lessons/live-lessons.ts'

vi.setConfig({ maxConcurrency: 12, testTimeout: 120_000 })

/** What Kafka does in the lessons that the simulator cannot run. */
const NODE_ANSWERS: Record<string, string[]> = {
  schemas: [
    'Only a schema ID',
    'The registry rejects it',
    'The registry accepts it',
    '2 schemas',
    'Consumers first',
    'Producers first',
  ],
  windows: [
    'One per click',
    'One per commit',
    'No, some are still intermediate',
    'After the next click',
  ],
  mirroring: [
    'primary.orders',
    'Offset 0',
    'Offset 4',
    'They are acknowledged',
    'Offset 4',
    '4 orders lost, 2 processed twice',
  ],
}

describe.concurrent('on the fixture', () => {
  it.for(NODE_LESSONS)('$name matches its recording', async (lesson, context) => {
    const { expect } = context
    const { rounds } = await checkRecording(context, lesson, {})
    expect(rounds.map(({ answer }) => answer)).toEqual(NODE_ANSWERS[lesson.name])
  })

  it.for(LESSONS.filter(isPortable))(
    "$name gives the simulator's answers",
    async ({ name }, context) => {
      const { expect } = context
      const { live, runner } = await startLive(context)
      const { rounds } = await recordRun(live, name)
      expect(rounds.map(({ answer }) => answer)).toEqual(EXPECTED_ANSWERS[name]?.[DEFAULTS])
      expect(runner.state.completed).toEqual([name])
    },
  )
})
