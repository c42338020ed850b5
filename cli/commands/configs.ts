import type { Admin } from '../../src/client/index.ts'
import { nodesOf } from '../command-config.ts'
import { alterConfigs } from '../configs/alter-configs.ts'
import { checkConfigOptions, CONFIG_OPTIONS } from '../configs/config-options.ts'
import { describeResources } from '../configs/describe-configs.ts'
import { entityNames, entityTypes } from '../configs/entities.ts'
import { describeQuotas } from '../configs/quota-entities.ts'
import { describeScram } from '../configs/scram.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { causeText, isFromCluster, ToolError } from '../tool-errors.ts'

/** Kafka's tool also prints the command line for exceptions of these classes. */
const UNEXPECTED = /^(?:java\.nio|java\.io|org\.apache\.kafka\.common\.KafkaException)/

export const configsTool: KafkaTool = {
  name: 'configs',
  summary: 'Describe and alter configs, quotas and SCRAM credentials (kafka-configs.sh).',
  about:
    'This tool helps to manipulate and describe entity config for a topic, client, user, broker, ip, ' +
    'client-metrics or group',
  options: CONFIG_OPTIONS,
  check: checkConfigOptions,
  connection: nodesOf,
  run,
  report,
}

async function run(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  if (options.has('alter')) {
    await alterConfigs(admin, options, io)
    return
  }
  const types = entityTypes(options)
  const names = entityNames(options)
  const [type = ''] = types
  if (type === 'ips') await describeQuotas(admin, types, names, io)
  else if (type === 'users' || type === 'clients') {
    await describeQuotas(admin, types, names, io)
    // Only named users have SCRAM credentials.
    if (!types.includes('clients') && !names.includes('')) await describeScram(admin, names, io)
  } else {
    const scope = { admin, isAll: options.has('all') }
    await describeResources(scope, type, names[0] ?? null, io)
  }
}

function report(error: Error, _phase: unknown, io: ToolIo, args: readonly string[]): void {
  const cause = isFromCluster(error)
    ? `java.util.concurrent.ExecutionException: ${causeText(error)}`
    : error instanceof ToolError && UNEXPECTED.test(error.javaClass)
      ? `${error.javaClass}: ${error.message}`
      : null
  if (cause === null) return io.err(error.message)
  io.err(`Error while executing config command with args '${args.join(' ')}'`)
  io.err(cause)
}
