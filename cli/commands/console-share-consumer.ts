import { SHARE_CONSUMER_OPTIONS } from '../console/consumer-flags.ts'
import { shareSource } from '../console/record-sources.ts'
import type { PlainTool } from '../kafka-tool.ts'

export const consoleShareConsumerTool: PlainTool = {
  name: 'console-share-consumer',
  summary: 'Consume in a share group and print the records (kafka-console-share-consumer.sh).',
  about:
    'This tool helps to read data from Kafka topics using share groups and outputs it to standard output.',
  options: SHARE_CONSUMER_OPTIONS,
  run: async (options, io) => {
    const { shareConsumerPlan } = await import('../console/consumer-options.ts')
    const plan = shareConsumerPlan(options, io)
    const { runConsumer } = await import('../console/run-consumer.ts')
    return runConsumer(plan, shareSource, io)
  },
}
