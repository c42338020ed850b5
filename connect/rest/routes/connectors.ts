import type { RawConfigValues } from '../../../src/base/config-validation.ts'
import { RequestError } from '../../api/errors.ts'
import type { Herder } from '../../herder/herder.ts'
import type { TargetState } from '../../common/run-state.ts'
import { infoJson, reportJson } from '../entities.ts'
import { missingBody } from '../json-body.ts'
import { connectorPath, NO_CONTENT, ok, param, type RestRoute } from '../rest-route.ts'

const STATE_CLASS =
  'org.apache.kafka.connect.runtime.rest.entities.CreateConnectorRequest$InitialState'
const INITIAL_STATES: Readonly<Record<string, TargetState>> = {
  RUNNING: 'STARTED',
  PAUSED: 'PAUSED',
  STOPPED: 'STOPPED',
}

export const connectorRoutes: readonly RestRoute[] = [
  {
    method: 'GET',
    path: '/connectors',
    handle: async ({ herder, query }) => {
      if (!query.has('expand')) return ok(herder.connectors())
      const all: Record<string, object> = {}
      for (const name of herder.connectors()) {
        const expanded = await expand(herder, name, query.getAll('expand'))
        if (expanded !== null) all[name] = expanded
      }
      return ok(all)
    },
  },
  {
    method: 'POST',
    path: '/connectors',
    handle: async ({ herder, body }) => {
      const request = body.createRequest()
      if (request === null) {
        const type = 'org.apache.kafka.connect.runtime.rest.entities.CreateConnectorRequest'
        throw missingBody(`${type}.name()`, 'createRequest')
      }
      const name = (request.name ?? '').trim()
      const target = request.initialState === null ? null : targetOf(request.initialState)
      const { info } = await herder.put(name, withName(name, request.config), {
        replaces: false,
        target,
      })
      return { status: 201, body: infoJson(info), location: connectorPath(name) }
    },
  },
  {
    method: 'GET',
    path: '/connectors/:connector',
    handle: async (request) => ok(infoJson(await request.herder.info(param(request, 'connector')))),
  },
  {
    method: 'DELETE',
    path: '/connectors/:connector',
    handle: async (request) => {
      await request.herder.remove(param(request, 'connector'))
      return NO_CONTENT
    },
  },
]

/** Adds the connector name to a config. Throws `RequestError` if it has a different name. */
export function withName(name: string, config: RawConfigValues | null): RawConfigValues {
  if (config === null) throw missingBody('java.util.Map.get(Object)', 'connectorConfig')
  const included = config.name ?? null
  if (included === null) return { ...config, name }
  if (included === name) return config
  throw new RequestError(
    400,
    `Connector name configuration (${included}) doesn't match connector name in the URL (${name})`,
  )
}

/** Returns null if the connector was deleted in the meantime. */
async function expand(
  herder: Herder,
  name: string,
  parts: readonly string[],
): Promise<object | null> {
  try {
    const status = parts.includes('status') ? { status: reportJson(herder.report(name)) } : {}
    const info = parts.includes('info') ? { info: infoJson(await herder.info(name)) } : {}
    return { ...status, ...info }
  } catch (error) {
    if (error instanceof RequestError && error.status === 404) return null
    throw error
  }
}

function targetOf(state: string): TargetState {
  const target = INITIAL_STATES[state.toUpperCase()]
  if (target !== undefined) return target
  const constant = `${STATE_CLASS.replace('$', '.')}.${state.toUpperCase()}`
  const text = `Cannot construct instance of \`${STATE_CLASS}\`, problem: No enum constant ${constant}`
  const chain = `${STATE_CLASS.split('$')[0] ?? ''}["initial_state"]`
  throw new RequestError(500, `${text} (through reference chain: ${chain})`)
}
