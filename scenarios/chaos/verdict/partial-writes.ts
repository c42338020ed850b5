// Finds the failed requests that wrote only some outputs. If the baseline shows that an input
// reaches several outputs, an ID that reaches one must reach all, whatever its caller was told.
import { isPartialWrite, type Contents, type PartialWrite } from '../history/history.ts'
import { externalItem } from '../record-id.ts'
import type { Delivered } from './delivery.ts'
import type { Run } from './rules.ts'
import type { OutputTarget } from './target.ts'

/**
 * The unaccepted IDs that now count as inputs. One stops counting if its outputs disappear again, as
 * they do when the service compensates for a failure.
 */
export function findPartialWrites(
  unaccepted: readonly string[],
  targets: readonly OutputTarget[],
  { inputs, outputs }: Pick<Contents, 'inputs' | 'outputs'>,
  previous: Pick<Contents, 'inputs'>,
): readonly PartialWrite[] {
  const candidates = unaccepted.filter((id) => hasSeveralOutputs(id, targets))
  if (candidates.length === 0) return []

  const reached = new Set(
    targets.flatMap((target, index) => outputs[index]?.flatMap((it) => target.outputIds(it)) ?? []),
  )
  const known = new Map(
    previous.inputs.filter(isPartialWrite).map((item) => [String(item.keyBytes), item]),
  )
  const offset = inputs.at(-1)?.offset ?? 0
  const create = (id: string): PartialWrite => ({
    ...externalItem('the workload', offset, { id, value: null }),
    isPartialWrite: true,
  })

  return candidates.filter((id) => reached.has(id)).map((id) => known.get(id) ?? create(id))
}

/** The targets that have an output of a workload's record. */
export function findReached(
  { id, input }: Delivered,
  { contents, targets }: Run,
): readonly OutputTarget[] {
  if (input.partition >= 0) return []

  return targets.filter((target, index) =>
    contents.outputs[index]?.some((item) => target.outputIds(item).includes(id)),
  )
}

/** The runner never learns the ID that a service has assigned in a request that failed. */
export function listUnfollowed(
  { acceptedMs }: Contents,
  targets: readonly OutputTarget[],
): readonly string[] {
  const [id] = acceptedMs.keys()
  if (id === undefined || !hasSeveralOutputs(id, targets)) return []

  return targets.some((target) => target.aliasOf(id) !== id)
    ? [
        'what a failed request leaves behind, if its outputs have only an ID that the service assigned',
      ]
    : []
}

function hasSeveralOutputs(id: string, targets: readonly OutputTarget[]): boolean {
  return targets.flatMap(({ model }) => model?.expected(id) ?? []).length > 1
}
