import { UnsupportedVersionError, type Admin, type GroupListing } from '../../src/client/index.ts'
import { table, widthOf } from '../columns.ts'
import { findGroups } from '../groups/find-groups.ts'
import { parseNames, stateName, typeName } from '../groups/group-names.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'

const STATES = [
  'Assigning',
  'CompletingRebalance',
  'Dead',
  'Empty',
  'PreparingRebalance',
  'Reconciling',
  'Stable',
]
const TYPES = ['Consumer', 'Classic']

/** Prints only the group IDs, or a table if `--type` or `--state` is given. */
export async function listGroups(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const types = parseWanted(options, 'type')
  const states = parseWanted(options, 'state')
  const groups = (await findGroups(admin, 'consumer')).filter(
    (group) =>
      // A broker that reports no type has only classic groups.
      (types === null || types.has(typeName(group.type || 'classic'))) &&
      (states === null || states.has(stateOf(group))),
  )
  const ids = groups.map(({ groupId }) => groupId)
  const lines = table(groups, [
    { title: 'GROUP', width: widthOf(15, ids) + 10, cell: ({ groupId }) => groupId },
    options.has('type') && { title: 'TYPE', width: 20, cell: ({ type }) => typeName(type) },
    options.has('state') && { title: 'STATE', width: 20, cell: ({ state }) => stateName(state) },
  ])
  for (const line of options.has('type') || options.has('state') ? lines : ids) io.out(line)
}

function stateOf({ state }: GroupListing): string {
  if (state !== '') return stateName(state)
  throw new UnsupportedVersionError('Filtering groups by state requires Kafka 2.6 or later')
}

/** Null means no filter. */
function parseWanted(options: ParsedOptions, name: 'type' | 'state'): ReadonlySet<string> | null {
  const list = options.value(name) ?? ''
  if (list === '') return null
  return name === 'type' ? parseNames('types', list, TYPES) : parseNames('state', list, STATES)
}
