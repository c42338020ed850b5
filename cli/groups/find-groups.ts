import { TimeoutError } from '../../src/base/errors.ts'
import type { Admin, GroupListing } from '../../src/client/index.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import { ToolError } from '../tool-errors.ts'
import { withJavaClass } from './group-action.ts'
import { columns, widthOf } from '../columns.ts'
import { parseNames, stateName, typeName } from './group-names.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'

const KAFKA_EXCEPTION = 'org.apache.kafka.common.KafkaException'

/** Wraps errors as kafka-consumer-groups.sh and kafka-share-groups.sh do. */
export async function findGroups(
  admin: Admin,
  isWanted: (group: GroupListing) => boolean,
): Promise<readonly GroupListing[]> {
  try {
    return (await withJavaClass(listedGroups(admin))).filter(isWanted)
  } catch (error) {
    if (!(error instanceof ToolError) || error.javaClass !== KAFKA_EXCEPTION) throw error
    const why = `${error.javaClass}: ${error.message}`
    throw new ToolError(why, 'java.util.concurrent.ExecutionException', { cause: error.cause })
  }
}

export function groupsOfType(
  admin: Admin,
  type: 'Share' | 'Streams',
): Promise<readonly GroupListing[]> {
  return findGroups(admin, (group) => typeName(group.type) === type)
}

/** The groups named by `--group`, or all groups of the type with `--all-groups`. */
export async function selectedGroupIds(
  admin: Admin,
  type: 'Share' | 'Streams',
  options: ParsedOptions,
): Promise<readonly string[]> {
  if (!options.has('all-groups')) return [...new Set(options.values('group'))]
  return (await groupsOfType(admin, type)).map(({ groupId }) => groupId)
}

/** All groups, in the order that Kafka's tools print them. */
export async function listedGroups(admin: Admin): Promise<readonly GroupListing[]> {
  const groups = new Map<string, GroupListing>()
  try {
    for (const group of await admin.groups.list()) groups.set(group.groupId, group)
  } catch (error) {
    if (!(error instanceof TimeoutError)) throw error
    const why = 'Failed to find brokers to send ListGroups'
    throw new ToolError(why, KAFKA_EXCEPTION, { cause: error })
  }
  return namesInHashOrder([...groups.keys()]).flatMap((id) => groups.get(id) ?? [])
}

/** Prints the group IDs, or a table with `--state`, whose value must be among `valid`. */
export async function listWithStates(
  find: () => Promise<readonly GroupListing[]>,
  valid: readonly string[],
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const wanted = options.value('state') ?? ''
  const states = wanted === '' ? null : parseNames('state', wanted, valid)
  const groups = await find()
  const shown = groups.filter(({ state }) => states === null || states.has(stateName(state)))
  if (!options.has('state')) {
    for (const { groupId } of shown) io.out(groupId)
    return
  }
  const widths = [
    widthOf(
      15,
      shown.map(({ groupId }) => groupId),
    ),
  ]
  io.out(columns(widths, ['GROUP', 'STATE']))
  for (const { groupId, state } of shown) io.out(columns(widths, [groupId, stateName(state)]))
}
