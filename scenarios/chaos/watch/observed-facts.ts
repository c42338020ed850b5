import type { ObservedRequest } from '../../../fixture/index.ts'
import type { InterpretedRequest } from '../../../platform/history/facts.ts'
import { interpretRequest } from '../../../platform/history/interpreter/requests.ts'

const interpreted = new WeakMap<ObservedRequest, InterpretedRequest>()

/** All observers of a request get the same object, so only the first one has to interpret it. */
export function interpretOnce(request: ObservedRequest): InterpretedRequest {
  const result = interpreted.get(request) ?? interpretRequest(request)
  interpreted.set(request, result)
  return result
}
