// A tracer's collector is absent from a simulation, which must not prevent a verdict on the service.
import { getCallSites } from 'node:util'
import type { NetworkRuntime } from './network-stack.ts'

const API = Symbol.for('opentelemetry.js.api.1')
/** OpenTelemetry sets this context key during its own requests, so that it does not trace them. */
const SUPPRESS_TRACING = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING')
const EXPORTER = /@opentelemetry[\\/](otlp-)?exporter-/
const MAX_FRAMES = 50

interface Api {
  readonly context?: { active(): { getValue(key: symbol): unknown } }
}

class AbsentCollector extends Error {
  readonly code = 'ECONNREFUSED'
}

/** Node reports a failed connection in an event, so an exporter does not expect an exception. */
export function catchAbsentCollector<T>(connect: () => T): T | Error {
  try {
    return connect()
  } catch (error) {
    if (error instanceof AbsentCollector) return error
    throw error
  }
}

/** If OpenTelemetry's own request needs a host or a protocol that is not simulated, it only fails. */
export function tolerateTelemetry(runtime: NetworkRuntime): NetworkRuntime {
  const escape = (need: string): never => {
    if (!isExporting(runtime)) return runtime.escape(need)
    throw new AbsentCollector(`The simulation does not have ${need}`)
  }

  const { clock, network, random, globals } = runtime
  return {
    clock,
    network,
    random,
    globals,
    escape,
    openHandle: () => runtime.openHandle(),
    onExit: (listener) => runtime.onExit(listener),
    canReach: (address) =>
      runtime.canReach({ ...address, mustExist: true }) ||
      (!isExporting(runtime) && runtime.canReach(address)),
  }
}

/** Without a context manager, as in a service that has only metrics, only the stack shows it. */
function isExporting({ globals }: NetworkRuntime): boolean {
  const api = globals?.[API] as Api | undefined
  if (api?.context?.active().getValue(SUPPRESS_TRACING) === true) return true
  return getCallSites(MAX_FRAMES).some(({ scriptName }) => EXPORTER.test(scriptName))
}
