// `docker exec`, and the health check, which is an exec at intervals.
import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { setsUpKafka } from '../init/setup-commands.ts'
import type { ProcessRequest } from './container-shell.ts'
import { CANNOT_RUN, KILLED } from '../model/docker-conventions.ts'
import type { Container, HealthCheck } from './container.ts'
import type { EngineContext } from './engine-context.ts'

/** Docker would wait for a whole interval, which is meant for a server that takes seconds to start. */
const STARTING_INTERVAL_MS = 100

export type ExecRequest = Omit<
  ProcessRequest,
  'signal' | 'launch' | 'onBlock' | 'streamsScripts'
> & {
  /** Ends the process. So does the container's end. */
  readonly signal?: AbortSignal | undefined
}

/** Returns the exit code. If the command may have skipped a security setting, the engine fails too. */
export async function exec(
  container: Container,
  context: EngineContext,
  request: ExecRequest,
): Promise<number> {
  const signal = AbortSignal.any([container.signal, ...(request.signal ? [request.signal] : [])])
  const { runProcess } = await import('./container-shell.ts')
  const result = await runProcess(container, context, { ...request, signal })

  if (result.kind === 'exited') return result.exitCode
  if (result.kind !== 'unsupported') {
    if (!signal.aborted) await once(signal, 'abort')
    return KILLED
  }

  const { image, name } = container.spec
  request.write({ stderr: `kafkette: ${result.reason}\n` })
  if (result.concernsSecurity)
    context.reject(image ?? name, `${result.reason}, so ACLs or users may be missing`)
  else context.tell(container, `warning: ${result.reason}`)
  return CANNOT_RUN
}

/** Updates `container.health` until the container stops. */
export async function watchHealth(
  container: Container,
  context: EngineContext,
  { intervalMs, timeoutMs, startPeriodMs, retries }: HealthCheck,
): Promise<void> {
  const { signal } = container
  let deadlineMs = performance.now() + startPeriodMs + intervalMs * retries
  container.health = 'starting'

  while (!signal.aborted) {
    const isStarting: boolean = container.health === 'starting'
    const waitMs = isStarting ? Math.min(intervalMs, STARTING_INTERVAL_MS) : intervalMs
    await delay(waitMs, undefined, { signal }).catch(() => undefined)
    if (signal.aborted) return

    const exitCode = await exec(container, context, {
      words: container.spec.healthCheck,
      write: () => undefined,
      signal: AbortSignal.timeout(timeoutMs),
    })
    const before: Container['health'] = container.health
    const verdict = exitCode === CANNOT_RUN ? verdictWithoutCheck(container) : null
    if (exitCode === 0 || verdict === 'healthy') {
      container.health = 'healthy'
      deadlineMs = performance.now() + intervalMs * retries
    } else if (verdict === 'unhealthy' || performance.now() >= deadlineMs)
      container.health = 'unhealthy'
    if (container.health !== before) container.onChange(`health_status: ${container.health}`)
  }
}

/** As under `kafkette compose`, a ready server is healthy, unless the check was to change it. */
function verdictWithoutCheck({
  spec,
  lifecycle,
  project,
  zookeeper,
}: Container): Container['health'] {
  if (setsUpKafka(spec, spec.healthCheck)) return 'unhealthy'
  if (lifecycle.state !== 'running') return 'starting'
  return project !== null || zookeeper !== null ? 'healthy' : 'unhealthy'
}
