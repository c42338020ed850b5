import type { ApiRoute } from '../../../broker/api/request-context.ts'
import type { AnyHandler } from '../../../broker/server/router.ts'

export function routesOf(handlers: readonly AnyHandler[]): readonly ApiRoute[] {
  return handlers.map((handler) => ({ ...handler, apiKey: handler.api.key, load: () => handler }))
}
