import { printApiVersions } from '../cluster/api-versions.ts'
import { BROKER_OPTIONS, brokersOf } from '../command-config.ts'
import type { KafkaTool } from '../kafka-tool.ts'
import { requireOptions } from '../options/option-rules.ts'
import { withCallName } from '../tool-errors.ts'

export const brokerApiVersionsTool: KafkaTool = {
  name: 'broker-api-versions',
  summary: 'Deprecated by Kafka: use "cluster api-versions" (kafka-broker-api-versions.sh).',
  about: 'This tool helps to retrieve broker version information.',
  options: BROKER_OPTIONS,
  check: (options) => requireOptions(options, ['bootstrap-server']),
  connection: brokersOf,
  run: async (admin, _options, io) => {
    const { endpoints } = await withCallName('listNodes', admin.cluster.brokers())
    await printApiVersions(admin, endpoints, io)
  },
}
