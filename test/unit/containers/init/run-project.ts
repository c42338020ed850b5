import type { ContainerProgram } from '../../../../containers/model/program.ts'
import { startInOrder, type StartOptions } from '../../../../containers/init/start-order.ts'
import type { ProjectPlan } from '../../../../containers/servers/plan.ts'

export const CREATE = 'kafka-topics --create'

/** Its servers only add their names to `started`. */
export function startOptions(started: string[]): StartOptions {
  return {
    programs: () => Promise.reject(new Error('no script runs')),
    start: async ({ service }) => void started.push(service.name),
    superUser: () => Promise.reject(new Error('no server runs')),
    setSuperUsers: () => Promise.reject(new Error('no server runs')),
    awaitMetadata: () => Promise.resolve(),
    log: () => undefined,
    signal: new AbortController().signal,
    timeoutMs: 600_000,
  }
}

/** `program` stands in for each of Kafka's tools. */
export async function runProject(
  plan: ProjectPlan,
  program: ContainerProgram = async () => ({ exitCode: 0, change: 'topics' }),
  options: Partial<StartOptions> = {},
) {
  const lines: string[] = []
  const unfinished = await startInOrder(plan, {
    ...startOptions([]),
    programs: async () => ({ 'kafka-topics': program, 'kafka-configs': program, rpk: program }),
    log: (_, line) => lines.push(line),
    ...options,
  })
  return { unfinished, log: lines.join('\n') }
}
