import type { Plan, WorkloadPlan } from '../../../scenarios/simulator/index.ts'

/** Whether the client compresses with a codec that a browser lacks. */
export function needsNativeCodec(client: WorkloadPlan): boolean {
  return client.kind === 'producer' && !['none', 'gzip'].includes(client.compression)
}

/** Applies in Node too, so that a link gives the same run on both platforms. */
export function withGzip(plan: Plan): Plan {
  const workload = plan.workload.map((client) =>
    needsNativeCodec(client) ? { ...client, compression: 'gzip' as const } : client,
  )
  return { ...plan, workload }
}
