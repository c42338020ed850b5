// A tracer's collector is absent from a simulation, which must not prevent a verdict on the service.
import { codedError } from '../coded-errors.ts'
import type { NetworkRuntime } from './network-stack.ts'

const API = Symbol.for('opentelemetry.js.api.1')
/** OpenTelemetry sets this context key during its own requests, so that it does not trace them. */
const SUPPRESS_TRACING = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING')

interface Api {
  readonly context?: { active(): { getValue(key: symbol): unknown } }
}

/** If OpenTelemetry's own request needs a host or a protocol that is not simulated, it only fails. */
export function tolerateTelemetry(runtime: NetworkRuntime): NetworkRuntime {
  const escape = (need: string): never => {
    const api = runtime.globals?.[API] as Api | undefined
    if (api?.context?.active().getValue(SUPPRESS_TRACING) !== true) return runtime.escape(need)
    throw codedError('ECONNREFUSED', `The simulation does not have ${need}`)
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
    canReach: (address) => runtime.canReach(address),
  }
}
