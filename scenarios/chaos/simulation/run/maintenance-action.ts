// Runs a maintenance fault from its definition.
import type { FaultObserver } from '../../../../platform/faults/definition.ts'
import {
  applyFault,
  instructFault,
  isApplied,
  type FaultRequest,
} from '../../../../platform/faults/inject.ts'
import { fromPromise, resultOf, toPromise } from '../../../../platform/faults/steps.ts'
import { FAULTS } from '../../../../platform/faults/table.ts'
import { present } from '../../../../src/base/assert.ts'
import { NO_FOLLOWER_FETCH } from '../../faults/maintenance.ts'
import { eventsOf } from '../../history/history.ts'
import { WORK_MS, type Firing, type Injection } from './fault-actions.ts'

/** How long the service works with the cluster between two steps. */
const SETTLE_MS = 3000

export function rehearse(firing: Firing, fault: Omit<FaultRequest, 'target'>): Injection {
  const { clock, kafka, history, point, text, log, miss } = firing
  const broker = present(point.broker, 'the broker')
  const request = { ...fault, target: kafka.cluster.machineOf(broker).name }

  const observer: FaultObserver = {
    report: (step, change) => {
      if (change?.kind === 'moved') history.add(change)
      return resultOf(log(step))
    },
    settle: () => fromPromise(clock.sleep(SETTLE_MS)),
  }

  return {
    description: `When ${text}, maintenance began: ${instructFault(request, `broker ${broker}`)}`,
    run: async () => {
      await clock.sleep(0)
      if (FAULTS[fault.kind].witness === 'follower-fetch') {
        const isSeen = await clock.until(SETTLE_MS, () => hasFollowerFetch(firing), WORK_MS)
        if (!isSeen) return miss(NO_FOLLOWER_FETCH)
      }

      const effect = await toPromise(applyFault(kafka.faults, request, [request.target], observer))
      if (!isApplied(effect)) return miss(effect.missed)

      if (effect.undo !== undefined) {
        await clock.sleep(SETTLE_MS)
        log('The maintenance is undone', true)
        await toPromise(effect.undo())
      }
      await kafka.awaitHealth()
    },
  }
}

function hasFollowerFetch({ history, kafka }: Firing): boolean {
  return eventsOf(history, 'last-request').some(({ api, topic, partition, broker }) => {
    const leader =
      api === 'Fetch' && topic !== null ? kafka.reader.leadersOf(topic)[partition] : null
    return leader ? leader.leaderId !== broker : false
  })
}
