import { programScenario } from '../lib/scenario.ts'
import { CHECKS } from './window-count-checks.ts'

const instanceLoss = () => import('./streams-instance-loss.ts')

export const streamsInstanceLoss = programScenario('streams-instance-loss', {
  section: 'G',
  number: 79,
  summary: 'A Kafka Streams instance is killed in the middle of a window, during a commit',
  lesson: 'The changelog restores the window store, and exactly-once keeps the counts exact.',
  load: async () => (await instanceLoss()).playInstanceLoss(),
  twins: [
    {
      name: 'at-least-once',
      says: 'The changelog already includes the uncommitted clicks, so they are counted twice.',
      load: async () => (await instanceLoss()).playInstanceLoss('at-least-once'),
      mustFail: [CHECKS.noOvercount],
    },
    {
      name: 'no changelog',
      says: 'The window store has no changelog, so the survivor starts its new tasks from zero.',
      load: async () => (await instanceLoss()).playInstanceLoss('no-changelog'),
      mustFail: [CHECKS.noUndercount],
    },
  ],
})
