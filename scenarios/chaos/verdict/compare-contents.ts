import { wasReadUncommitted } from '../history/evidence.ts'
import type { Contents, History } from '../history/history.ts'
import type { Reading } from '../history/reading.ts'
import { findTopicRoles } from '../history/topic-use.ts'
import { compareDelivery, type Delivery, type DeliveryRoute } from './delivery.ts'
import { excuseDestroyed } from './destroyed-records.ts'
import type { Rules } from './rules.ts'

/** The runner and the judge ask for the same comparison several times. */
const cache = new WeakMap<Contents, { rules: Rules; deliveries: readonly Delivery[] }>()

/** One delivery for each target. Throws `ConfigError` unless the inputs have unique IDs. */
export function compareContents(history: History, rules: Rules): readonly Delivery[] {
  const { contents, events } = history
  const cached = cache.get(contents)
  if (cached?.rules === rules) return cached.deliveries

  // An aborted copy has the ID of a real input, so it counts only if it was read uncommitted.
  const aborted = contents.extras
    .filter(({ isAborted }) => isAborted)
    .filter(({ original, item }) => original === null || wasReadUncommitted(events, item))
    .map(({ item }) => item)
    .concat(contents.aborted)
  const { readBack } = findTopicRoles(history)

  const deliveries = rules.targets.map((target, index) => {
    const strays = contents.others.filter(
      ({ topic }) => target.isNew(topic) && !readBack.has(topic),
    )
    const outputs = contents.outputs[index] ?? []
    const delivery = compareDelivery(target, contents.inputs, outputs, aborted, strays)
    return excuseDestroyed(delivery, history)
  })

  cache.set(contents, { rules, deliveries })
  return deliveries
}

/** The parts of a reading that summarize its records. */
export function summarizeContents(
  history: History,
  rules: Rules,
): Pick<Reading, 'reached' | 'ends' | 'inputs'> {
  const { inputs } = history.contents
  // The IDs of a baseline's inputs may repeat, and it has no prediction to compare with.
  const isLearning = rules.targets.some(({ isBaseline }) => isBaseline)
  const routes = isLearning ? [] : routesOf(compareContents(history, rules))

  return {
    reached: new Map(routes.map(({ key, reached }) => [key, reached])),
    ends: new Map(inputs.map(({ partition, offset }) => [partition, offset + 1])),
    inputs: inputs.length,
  }
}

export interface TargetRoute extends DeliveryRoute {
  /** The index of its target. */
  readonly target: number
  readonly key: string
}

export function routesOf(deliveries: readonly Delivery[]): readonly TargetRoute[] {
  return deliveries.flatMap(({ routes }, target) =>
    routes.map((route) => ({
      ...route,
      target,
      key: routeKey(target, route),
    })),
  )
}

/** The key of a route in `Reading.reached`. */
export function routeKey(
  target: number,
  { partition, place }: Pick<DeliveryRoute, 'partition' | 'place'>,
): string {
  return `${target} ${partition} ${place}`
}
