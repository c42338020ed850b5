import type { GroupListing } from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { parseNames, stateName } from './group-names.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'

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
