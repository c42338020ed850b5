import { randomUuid } from '../../src/base/uuid.ts'
import { AlterOperation, ConfigResourceType, type Admin } from '../../src/client/index.ts'
import { NodeRandom } from '../../src/real/node-random.ts'
import { BROKER_OPTIONS, brokersOf } from '../command-config.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import { flag, option, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether } from '../options/option-rules.ts'
import { withCallName, ToolError, UsageError } from '../tool-errors.ts'

const ACTIONS = ['alter', 'delete', 'describe', 'list']
const TYPE = ConfigResourceType.CLIENT_METRICS
/** Maps each flag to its config name. */
const SETTINGS = [
  ['interval', 'interval.ms'],
  ['match', 'match'],
  ['metrics', 'metrics'],
] as const

export const clientMetricsTool: KafkaTool = {
  name: 'client-metrics',
  summary: 'Manage client metrics subscriptions (kafka-client-metrics.sh).',
  about: 'This tool helps to manipulate and describe client metrics configurations.',
  options: [
    ...BROKER_OPTIONS,
    flag('alter', 'Create or update a subscription.'),
    flag('delete', 'Delete a subscription.'),
    flag('describe', 'Describe the subscription given by --name, or all of them.'),
    flag('list', 'List the subscriptions.'),
    option('name', 'Name of the subscription.', 'name'),
    flag('generate-name', 'With --alter: create a subscription with a random name.'),
    option('metrics', "Comma-separated metric name prefixes; '' resets them.", 'm1,m2'),
    option('interval', "Push interval in milliseconds; '' resets it.", 'ms'),
    option(
      'match',
      "Comma-separated label=pattern selectors; '' matches all clients.",
      'k1=v1,k2=v2',
    ),
  ],
  check,
  connection: brokersOf,
  run,
  report: (error, phase, io) => {
    if (phase === 'options') io.err(error.message)
    else io.out(`Error while executing client metrics command : ${error.message}`)
  },
}

function check(options: ParsedOptions): void {
  if (ACTIONS.filter((action) => options.has(action)).length !== 1) {
    const problem =
      'Command must include exactly one action: --alter, --delete, --describe or --list.'
    throw new UsageError(problem)
  }
  if (!options.has('bootstrap-server')) throw new ToolError('--bootstrap-server must be specified.')
  const settings = SETTINGS.map(([name]) => name)
  forbidTogether(options, 'list', ['name', 'generate-name', ...settings])
  forbidTogether(options, 'describe', ['generate-name', ...settings])
  forbidTogether(options, 'delete', ['generate-name', ...settings])
  if (options.has('alter')) {
    if (options.has('name') === options.has('generate-name')) {
      throw new ToolError('One of --name or --generate-name must be specified with --alter.')
    }
    if (!/^(?:[+-]?\d+)?$/.test(options.value('interval') ?? '')) {
      throw new ToolError('Invalid interval value. Enter an integer, or leave empty to reset.')
    }
  }
  if (options.has('delete') && !options.has('name')) {
    throw new ToolError('A client metrics resource name must be specified with --delete.')
  }
}

async function run(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const name = options.value('name')
  if (options.has('list')) io.out((await resources(admin)).join('\n'))
  else if (options.has('describe')) await describe(admin, name, io)
  else if (options.has('alter')) await alter(admin, name, options, io)
  else {
    const settings = await admin.configResources.describe({ type: TYPE, name: name ?? '' })
    const own = settings.filter(({ source }) => source === OWN_SOURCE)
    await change(
      admin,
      name ?? '',
      own.map((config) => [config.name, '']),
    )
    io.out(`Deleted client metrics config for ${name}.`)
  }
}

/** The config source DYNAMIC_CLIENT_METRICS_CONFIG. */
const OWN_SOURCE = 7

async function describe(admin: Admin, name: string | null, io: ToolIo): Promise<void> {
  const all = await resources(admin)
  if (name !== null && !all.includes(name)) {
    io.out(`The client metric resource ${name} doesn't exist and doesn't have dynamic config.`)
    return
  }
  for (const each of name === null ? all : [name]) {
    io.out(`Client metrics configs for ${each} are:`)
    const settings = await admin.configResources.describe({ type: TYPE, name: each })
    const sorted = [...settings].sort((a, b) => (a.name < b.name ? -1 : 1))
    for (const { name: key, value } of sorted) io.out(`  ${key}=${value ?? 'null'}`)
  }
}

async function alter(
  admin: Admin,
  requestedName: string | null,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const random = new NodeRandom()
  const name = requestedName ?? randomUuid((count) => random.bytes(count))
  const changes = SETTINGS.flatMap(([flagName, key]) => {
    const value = options.value(flagName)
    return value === null ? [] : [[key, value] as const]
  })
  await change(admin, name, changes)
  io.out(`Altered client metrics config for ${name}.`)
}

/** An empty value resets a config to its default. */
async function change(
  admin: Admin,
  name: string,
  settings: readonly (readonly [key: string, value: string])[],
): Promise<void> {
  const alterations = settings.map(([key, value]) => ({
    name: key,
    operation: value === '' ? AlterOperation.DELETE : AlterOperation.SET,
    value,
  }))
  const alteration = { resource: { type: TYPE, name }, alterations }
  await withCallName('incrementalAlterConfigs', admin.configResources.alter([alteration]))
}

function resources(admin: Admin): Promise<readonly string[]> {
  return withCallName('listConfigResources', admin.configResources.list(TYPE))
}
