import { isInternalTopic } from '../../src/base/topic-name.ts'
import type { Admin } from '../../src/client/index.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { withCallName, ToolError } from '../tool-errors.ts'
import { topicFilter } from '../topic-filter.ts'

/** The topics selected by `--topic` and `--exclude-internal`, sorted by name. */
export async function findTopics(admin: Admin, options: ParsedOptions): Promise<readonly string[]> {
  const list = options.value('topic')
  const excludeInternal = options.has('exclude-internal')
  const all = await withCallName(
    'listTopics',
    admin.listTopics({ includeInternal: !excludeInternal }),
  )
  const isWanted = list === null ? null : topicFilter(list)
  return all
    .map(({ name }) => name)
    .filter((name) =>
      isWanted === null
        ? !(excludeInternal && isInternalTopic(name))
        : isWanted(name, excludeInternal),
    )
}

/** Throws `ToolError` if `--topic` matches nothing, unless `--if-exists` is given. */
export async function findExistingTopics(
  admin: Admin,
  options: ParsedOptions,
): Promise<readonly string[]> {
  const names = await findTopics(admin, options)
  const wanted = options.value('topic') ?? ''
  if (names.length > 0 || wanted === '' || options.has('if-exists')) return names
  throw new ToolError(`Topic '${wanted}' does not exist as expected`)
}
