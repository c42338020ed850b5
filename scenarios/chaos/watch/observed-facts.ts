import type { ObservedRequest } from '../../../fixture/index.ts'
import { interpretRequest, type InterpretedRequest } from '../../../failures/history/index.ts'
import { cacheByIdentity } from '../../../src/base/cache-by-identity.ts'

/** All observers of a request get the same object, so only the first one has to interpret it. */
export const interpretOnce: (request: ObservedRequest) => InterpretedRequest =
  cacheByIdentity(interpretRequest)
