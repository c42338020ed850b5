import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { FastifyInstance } from 'fastify'
import { createEngineApi } from '../../../../containers/docker/engine-api.ts'
import type { Engine } from '../../../../containers/engine/engine.ts'
import { withoutNames } from './specification.ts'

/** The sorted routes that the API registers with Fastify. */
export async function servedRoutes(): Promise<string[]> {
  const routes: string[] = []
  const record = (message: unknown): void => {
    const { fastify } = message as { fastify: FastifyInstance }
    fastify.addHook('onRoute', ({ method, url }) => {
      // An image's name may contain slashes, so its handler checks the rest of the path.
      const path = url === '/images/*' ? '/images/{}/json' : withoutNames(url)
      routes.push(...[method].flat().map((each) => `${each} ${path}`))
    })
  }

  subscribe('fastify.initialization', record)
  try {
    // Registering the routes reads nothing else of the engine.
    const app = await createEngineApi({ containers: [] } as Partial<Engine> as Engine)
    await app.close()
  } finally {
    unsubscribe('fastify.initialization', record)
  }
  return routes.sort()
}
