import type { PlainTool } from '../kafka-tool.ts'
import { LATENCY_OPTIONS, latencyPlan, nameLegacyArguments } from '../perf/latency-options.ts'
import { runPerfTest } from '../perf/perf-test.ts'

export const e2eLatencyTool: PlainTool = {
  name: 'e2e-latency',
  summary: 'Measure the latency from producer to consumer (kafka-e2e-latency.sh).',
  about:
    'This tool measures end-to-end latency in Kafka by sending messages and timing their reception.',
  options: LATENCY_OPTIONS,
  isHelpAfterSyntaxError: true,
  rewriteArguments: nameLegacyArguments,
  run: async (options, io) => {
    const plan = latencyPlan(options)
    const { LatencyTest } = await import('../perf/latency-test.ts')
    return runPerfTest(new LatencyTest(plan, io))
  },
}
