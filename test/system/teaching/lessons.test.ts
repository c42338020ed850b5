// Runs some lessons on the fixture; test/catalogue/live-lessons.test.ts runs all the others.
// test/unit/teaching/lessons/catalogue.test.ts holds the simulator to the same answers.
import { it } from 'vitest'
import { defaultAnswers, QUICK_LESSONS, runLive } from '../../support/lessons/live-lessons.ts'

it.concurrent.for(QUICK_LESSONS)(
  'gives the answers of %s on the fixture',
  // The five clusters share one thread.
  { timeout: 180_000 },
  async (name, context) => {
    const { expect } = context
    expect(await runLive(context, name)).toEqual(defaultAnswers(name))
  },
)
