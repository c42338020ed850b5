import type { JSX } from 'preact'
import type { GroupCounts } from '../../../../dashboard/model/index.ts'
import type { SandboxState } from '../../../model/sandbox.ts'
import { formatCount } from '../../../../dashboard/app/index.ts'

export function Counter({ state }: { readonly state: SandboxState }): JSX.Element {
  const { acknowledged, lost, duplicated, failed } = state.counts

  return (
    <div class="counts">
      <dl class="counter" aria-label="Records">
        <Count name="Acknowledged" value={acknowledged} title="The producer reported success" />
        <Count name="Lost" value={lost} isBad title="Acknowledged, but not in the leader's log" />
        <Count
          name="Duplicated"
          value={duplicated}
          isBad
          title="Extra copies in the leader's log"
        />
      </dl>
      {state.groups.map((counts) => (
        <GroupLine key={counts.group} counts={counts} />
      ))}
      {failed > 0 && <p class="problem">{formatCount(failed, 'send')} failed.</p>}
    </div>
  )
}

interface CountProps {
  readonly name: string
  readonly title: string
  readonly value: number
  readonly isBad?: boolean
}

function Count({ name, title, value, isBad = false }: CountProps): JSX.Element {
  return (
    <div class={isBad && value > 0 ? 'bad' : undefined} title={title}>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  )
}

function GroupLine({ counts }: { readonly counts: GroupCounts }): JSX.Element {
  const { group, processed, skipped, repeated } = counts

  return (
    <p class="muted">
      <b title="Group">{group}</b> processed {processed},{' '}
      <span
        class={skipped > 0 ? 'problem' : undefined}
        title="Never processed, although a later record was"
      >
        skipped {skipped}
      </span>
      ,{' '}
      <span class={repeated > 0 ? 'problem' : undefined} title="Processed more than once">
        repeated {repeated}
      </span>
    </p>
  )
}
