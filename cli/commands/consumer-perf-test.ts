import type { PlainTool } from '../kafka-tool.ts'
import {
  checkConsumerPerfOptions,
  CONSUMER_PERF_OPTIONS,
  consumerPerfPlan,
} from '../perf/consumer-options.ts'
import { consumerHeader } from '../perf/consumer-stats.ts'
import { runPerfTest } from '../perf/perf-test.ts'

export const consumerPerfTestTool: PlainTool = {
  name: 'consumer-perf-test',
  summary: 'Measure consumer throughput (kafka-consumer-perf-test.sh).',
  about: 'This tool is used to verify the consumer performance.',
  options: CONSUMER_PERF_OPTIONS,
  isHelpAfterSyntaxError: true,
  run: async (options, io) => {
    checkConsumerPerfOptions(options, io)
    if (!options.has('hide-header')) io.out(consumerHeader(options.has('show-detailed-stats')))
    const plan = consumerPerfPlan(options, io)
    const { ConsumerPerfTest } = await import('../perf/consumer-perf.ts')
    return runPerfTest(new ConsumerPerfTest(plan, io))
  },
}
