import { TimeoutError } from '../../src/base/errors.ts'
import type { Admin, GroupListing } from '../../src/client/index.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import { ToolError } from '../tool-errors.ts'
import { withJavaClass, withPlainMessage, type GroupAction } from './group-action.ts'
import { table } from '../columns.ts'
import { isOfKind, parseNames, stateName, type GroupKind } from './group-names.ts'
import type { ParsedOptions } from '../options/option-parser.ts'

const KAFKA_EXCEPTION = 'org.apache.kafka.common.KafkaException'

export async function findGroups(admin: Admin, kind: GroupKind): Promise<readonly GroupListing[]> {
  const listing = kind === 'share' ? withPlainMessage(listedGroups(admin)) : listedOrWrapped(admin)
  return (await listing).filter((group) => isOfKind(group, kind))
}

/** Wraps errors as kafka-consumer-groups.sh does. */
async function listedOrWrapped(admin: Admin): Promise<readonly GroupListing[]> {
  try {
    return await withJavaClass(listedGroups(admin))
  } catch (error) {
    if (!(error instanceof ToolError) || error.javaClass !== KAFKA_EXCEPTION) throw error
    const why = `${error.javaClass}: ${error.message}`
    throw new ToolError(why, 'java.util.concurrent.ExecutionException', { cause: error.cause })
  }
}

/** The groups named by `--group`, or all groups of the kind with `--all-groups`. */
export async function selectedGroupIds(
  admin: Admin,
  kind: GroupKind,
  options: ParsedOptions,
): Promise<readonly string[]> {
  if (!options.has('all-groups')) return [...new Set(options.values('group'))]
  return (await findGroups(admin, kind)).map(({ groupId }) => groupId)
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
export function listWithStates(kind: GroupKind, valid: readonly string[]): GroupAction {
  return async (admin, options, io) => {
    const wanted = options.value('state') ?? ''
    const states = wanted === '' ? null : parseNames('state', wanted, valid)
    const groups = await findGroups(admin, kind)
    const shown = groups.filter(({ state }) => states === null || states.has(stateName(state)))

    const ids = shown.map(({ groupId }) => groupId)
    const lines = table(shown, [
      { title: 'GROUP', minWidth: 15, cell: ({ groupId }) => groupId },
      { title: 'STATE', cell: ({ state }) => stateName(state) },
    ])
    for (const line of options.has('state') ? lines : ids) io.out(line)
  }
}
