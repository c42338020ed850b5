import type { ParsedOptions } from '../options/option-parser.ts'
import { shownNames } from '../options/option-rules.ts'
import { UsageError } from '../tool-errors.ts'

export function checkDescribe(options: ParsedOptions, moreViews: readonly string[] = []): void {
  checkScope(options, 'describe')
  const views = ['members', 'offsets', 'state', ...moreViews]
  if (views.filter((name) => options.has(name)).length > 1) {
    throw new UsageError(
      `Option [describe] takes at most one of these options: ${shownNames(views)}`,
    )
  }
  if (options.value('state') !== null) {
    throw new UsageError('Option [describe] does not take a value for [state]')
  }
}

export function checkScope(options: ParsedOptions, action: string): void {
  if (options.has('group') || options.has('all-groups')) return
  throw new UsageError(`Option [${action}] takes one of these options: [all-groups], [group]`)
}
