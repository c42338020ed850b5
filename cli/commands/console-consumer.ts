import { CONSUMER_OPTIONS } from '../console/consumer-flags.ts'
import { consumerSource } from '../console/record-sources.ts'
import type { PlainTool } from '../kafka-tool.ts'

export const consoleConsumerTool: PlainTool = {
  name: 'console-consumer',
  summary: 'Consume records and print them (kafka-console-consumer.sh).',
  about: 'This tool helps to read data from Kafka topics and outputs it to standard output.',
  options: CONSUMER_OPTIONS,
  run: async (options, io) => {
    // Imported lazily, because the formatters load every coordinator record schema.
    const { consumerPlan } = await import('../console/consumer-options.ts')
    const plan = consumerPlan(options, io)
    const { runConsumer } = await import('../console/run-consumer.ts')
    return runConsumer(plan, consumerSource, io)
  },
}
