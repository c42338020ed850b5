import type { ClusterComponents } from '../../../fixture/cluster/cluster-components.ts'
import { route, type Route } from '../../../fixture/control/route.ts'
import { BOOLEAN, NUMBER, optional, STRING } from '../../../fixture/control/schema.ts'
import { matchesQuery } from '../../model/request-filter.ts'
import type { RequestPage } from '../../model/responses.ts'
import { requestRowOf } from './rows.ts'

const PAGE_REQUESTS = 100

const FILTER = {
  api: optional(STRING),
  broker: optional(NUMBER),
  client: optional(STRING),
  topic: optional(STRING),
  errorsOnly: optional(BOOLEAN),
  hidePolling: optional(BOOLEAN),
}

export function requestRoutes({ history }: ClusterComponents): readonly Route[] {
  return [
    route('GET /requests', 'Lists the newest requests.', FILTER, (_, filter): RequestPage => {
      const matching = history.requests.kept().filter((request) => matchesQuery(request, filter))
      const requests = matching.slice(-PAGE_REQUESTS).reverse().map(requestRowOf)
      return { requests, matching: matching.length }
    }),
  ]
}
