import {
  applyFault,
  FAULTS,
  fromPromise,
  instructFault,
  isApplied,
  toPromise,
  type FaultObserver,
  type FaultRequest,
} from '../../../../failures/faults/index.ts'
import { present } from '../../../../src/base/assert.ts'
import { NO_FOLLOWER_FETCH } from '../../faults/maintenance.ts'
import {
  defaultTopicOf,
  findDestructionSkipReason,
  prepareDestruction,
  type Destruction,
} from '../../faults/topic-destruction.ts'
import { eventsOf } from '../../history/history.ts'
import { WORK_MS, type SimFaultContext, type Injection } from './fault-actions.ts'

/** How long the service works with the cluster between two steps. */
const SETTLE_MS = 3000
const TOPIC = "the service's topic"
/** Enough for several records in each partition, which a truncation can destroy. */
const DOOMED_RECORDS = 12

export function rehearse(context: SimFaultContext, fault: Omit<FaultRequest, 'target'>): Injection {
  const { clock, kafka, point, text, miss } = context
  const { targets, witness } = FAULTS[fault.kind]
  const broker = present(point.broker, 'the broker')
  const request = { ...fault, target: kafka.cluster.machineOf(broker).name }
  const instruction =
    targets === 'topic'
      ? instructFault({ ...fault, target: TOPIC }, TOPIC)
      : instructFault(request, `broker ${broker}`)

  return {
    description: `When ${text}, maintenance began: ${instruction}`,
    run: async () => {
      await clock.sleep(0)
      if (witness === 'follower-fetch') {
        const isSeen = await clock.until(SETTLE_MS, () => hasFollowerFetch(context), WORK_MS)
        if (!isSeen) return miss(NO_FOLLOWER_FETCH)
      }
      if (targets !== 'topic') return apply(context, request)

      const run = await context.watched
      await clock.sleep(SETTLE_MS)
      const target = defaultTopicOf(run) ?? ''
      const skipReason = findDestructionSkipReason(run, target)
      return skipReason === null ? apply(context, { ...fault, target }) : miss(skipReason)
    },
  }
}

async function apply(context: SimFaultContext, request: FaultRequest): Promise<void> {
  const { clock, kafka, history, log, miss } = context
  let destruction: Destruction | undefined

  const observer: FaultObserver = {
    *report(step, change) {
      if (change?.kind === 'destroying') {
        destruction = yield* fromPromise(prepare(context, change.topic))
      }
      if (change?.kind === 'moved') history.add(change)
      log(step)

      if (change?.kind === 'destroyed' && destruction) yield* fromPromise(destruction.conclude())
    },
    settle: () => fromPromise(clock.sleep(SETTLE_MS)),
  }

  const applying = toPromise(applyFault(kafka.faults, request, [request.target], observer))
  const effect = await applying.finally(() => destruction?.release())
  if (!isApplied(effect)) return miss(effect.missed)

  if (effect.undo !== undefined) {
    await clock.sleep(SETTLE_MS)
    log('The maintenance is undone', true)
    await toPromise(effect.undo())
  }
  await kafka.awaitHealth()
}

async function prepare(
  { clock, kafka, watched }: SimFaultContext,
  topic: string,
): Promise<Destruction> {
  const run = await watched
  await run.feed?.burst(DOOMED_RECORDS)
  await clock.sleep(SETTLE_MS)

  // The service is not restarted, because the plan's next fault could make that look like a stall.
  return prepareDestruction(run, kafka.admin, topic, false)
}

function hasFollowerFetch({ history, kafka }: SimFaultContext): boolean {
  return eventsOf(history, 'last-request').some(({ api, topic, partition, broker }) => {
    const leader =
      api === 'Fetch' && topic !== null ? kafka.reader.leadersOf(topic)[partition] : null
    return leader ? leader.leaderId !== broker : false
  })
}
