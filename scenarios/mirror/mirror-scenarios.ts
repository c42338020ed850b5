// These run on the fixture with kafkajs, because a fault plan has only one cluster.
import { programScenario } from '../lib/scenario.ts'
import { CHECKS } from './mirror-checks.ts'

const failover = () => import('./mirror-failover.ts')
const activeActive = () => import('./mirror-active-active.ts')
const workerLoss = () => import('./mirror-worker-loss.ts')

export const mirrorActiveActive = programScenario('mirror-active-active', {
  section: 'G',
  number: 66,
  summary: 'Two clusters mirror each other, and both are written during a link outage',
  lesson: 'Each cluster accepts writes on its own, and the names of remote topics prevent loops.',
  load: async () => (await activeActive()).playActiveActive(),
  twins: [
    {
      name: 'short retention',
      says: 'Retention deletes records during the outage, before they are mirrored.',
      load: async () => (await activeActive()).playActiveActive('short-retention'),
      mustFail: [CHECKS.noGap],
    },
    {
      name: 'different separators',
      says: "The flows use different separators, so neither recognizes the other's remote topics.",
      load: async () => (await activeActive()).playActiveActive('different-separators'),
      mustFail: [CHECKS.noLoop],
    },
  ],
})

export const mirrorFailover = programScenario('mirror-failover', {
  section: 'G',
  number: 67,
  summary: 'The primary cluster is lost with unmirrored records, and a group moves to the backup',
  lesson: 'A failover loses the unmirrored records, and repeats those after the last checkpoint.',
  load: async () => (await failover()).playFailover(),
  twins: [
    {
      name: 'untranslated offsets',
      says: "The group's offsets on the primary are committed unchanged on the backup.",
      load: async () => (await failover()).playFailover('untranslated'),
      mustFail: [CHECKS.noSkip],
    },
    {
      name: 'no offsets',
      says: 'The group starts on the backup without offsets, at the beginning of the topic.',
      load: async () => (await failover()).playFailover('none'),
      mustFail: [CHECKS.boundedReplay],
    },
  ],
})

export const mirrorWorkerLoss = programScenario('mirror-worker-loss', {
  section: 'G',
  number: 68,
  summary: 'A MirrorMaker worker is killed under load, with and without exactly-once',
  lesson: 'A task resumes at its last committed offset, so only exactly-once avoids duplicates.',
  load: async () => (await workerLoss()).playWorkerLoss(),
  twins: [
    {
      name: 'exactly-once disabled',
      says: 'Both flows commit their source offsets periodically, outside a transaction.',
      load: async () => (await workerLoss()).playWorkerLoss({ exactlyOnce: false }),
      mustFail: [CHECKS.noDuplicates],
    },
  ],
})
