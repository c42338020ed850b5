import type { Admin, GroupListing } from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { BROKER_OPTIONS, brokersOf } from '../command-config.ts'
import { listedGroups } from '../groups/find-groups.ts'
import { typeName, UNKNOWN } from '../groups/group-names.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import { flag, option, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether } from '../options/option-rules.ts'
import { ToolError, UsageError } from '../tool-errors.ts'

const WIDTH = 20

export const groupsTool: KafkaTool = {
  name: 'groups',
  summary: 'List groups of every type (kafka-groups.sh).',
  about: 'This tool helps to list groups of all types.',
  aboutWithoutArguments: 'Missing required option(s) [bootstrap-server]',
  options: [
    ...BROKER_OPTIONS,
    flag('list', 'List the groups.'),
    option('group-type', 'Filter by type: classic, consumer, share or streams.', 'type'),
    option('protocol', 'Filter by protocol type.', 'protocol'),
    flag('consumer', 'List only consumer groups, using either protocol.'),
    flag('share', 'List only share groups.'),
    flag('streams', 'List only Kafka Streams groups.'),
  ],
  isHelpAfterWrongOption: true,
  check,
  connection: brokersOf,
  run,
  report: (error, phase, io) => {
    const isClientError = error instanceof ToolError && error.javaClass.endsWith('.KafkaException')
    if (phase === 'options' && !isClientError) io.err(error.message)
    else io.out(`Error while executing groups command : ${error.message}`)
  },
}

function check(options: ParsedOptions): void {
  if (!options.has('bootstrap-server')) {
    throw new UsageError('Missing required option(s) [bootstrap-server]')
  }
  if (!options.has('list')) throw new UsageError('Command must include exactly one action: --list.')
  const type = options.value('group-type')
  if (type !== null && typeName(type) === UNKNOWN) {
    throw new ToolError('--group-type must be a valid group type.')
  }
  forbidTogether(options, 'consumer', ['group-type', 'protocol', 'share', 'streams'])
  forbidTogether(options, 'share', ['consumer', 'group-type', 'protocol', 'streams'])
  forbidTogether(options, 'streams', ['consumer', 'group-type', 'protocol', 'share'])
}

async function run(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const isWanted = filterOf(options)
  const rows = (await listedGroups(admin))
    .filter(isWanted)
    .map(({ groupId, type, protocolType }) => [
      groupId,
      type === '' ? '' : typeName(type),
      protocolType,
    ])
  const width = widthOf(WIDTH, rows.flat())
  const widths = [width, width, width]
  io.out(columns(widths, ['GROUP', 'TYPE', 'PROTOCOL']))
  for (const row of rows) io.out(`${columns(widths, row)} `)
}

function filterOf(options: ParsedOptions): (group: GroupListing) => boolean {
  const type = options.value('group-type')
  const protocol = options.value('protocol')
  const isOf = (group: GroupListing, wanted: string): boolean => typeName(group.type) === wanted
  if (type !== null || protocol !== null) {
    return (group) =>
      (type === null || isOf(group, typeName(type))) &&
      (protocol === null || group.protocolType === protocol)
  }
  if (options.has('consumer')) {
    return (group) => ['consumer', ''].includes(group.protocolType) || isOf(group, 'Consumer')
  }
  if (options.has('share')) return (group) => isOf(group, 'Share')
  if (options.has('streams')) return (group) => isOf(group, 'Streams')
  return () => true
}
