import type { JSX } from 'preact'
import { CONDITION_EXAMPLE, parseCondition } from '../../../model/parse-condition.ts'

export const CONDITION_SCOPE = ['condition', 'By condition'] as const

interface ConditionHelpProps {
  readonly search: string
  readonly isCondition: boolean
}

/** Shows the syntax of conditions, or offers them if a search for text looks like one. */
export function ConditionHelp({ search, isCondition }: ConditionHelpProps): JSX.Element | null {
  if (isCondition) {
    return (
      <p class="condition-help muted">
        Compare a field with <code>= != &lt; &lt;= &gt; &gt;=</code> or <code>contains</code>, and
        join comparisons with <code>and</code> or <code>or</code>. Fields: <code>amount</code>,{' '}
        <code>items.0.name</code>, <code>key</code>, <code>key.id</code>,{' '}
        <code>headers.source</code>.
      </p>
    )
  }
  if ('error' in parseCondition(search)) return null

  return (
    <p class="condition-help callout">
      This searches for the literal text.{' '}
      <button type="button" onClick={selectConditionScope}>
        Use it as a condition
      </button>
    </p>
  )
}

export function placeholderOf(isCondition: boolean): string {
  return isCondition ? CONDITION_EXAMPLE : 'Text, or a condition such as amount > 400'
}

/** The fields keep their own values, so this acts on the list as the viewer would. */
function selectConditionScope({ currentTarget }: MouseEvent): void {
  const filters = (currentTarget as Element).closest('.record-filters')
  const select = filters?.querySelector<HTMLSelectElement>('[name=searchIn]')
  if (!select) return

  select.value = CONDITION_SCOPE[0]
  select.focus()
  for (const type of ['input', 'change']) select.dispatchEvent(new Event(type, { bubbles: true }))
}
