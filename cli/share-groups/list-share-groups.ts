import type { Admin } from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { parseNames, stateName } from '../groups/group-names.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { findShareGroups } from './share-group-names.ts'

const STATES = ['Dead', 'Empty', 'Stable']

export async function listShareGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const wanted = options.value('state') ?? ''
  const states = wanted === '' ? null : parseNames('state', wanted, STATES)
  const groups = await findShareGroups(admin)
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
