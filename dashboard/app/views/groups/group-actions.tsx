import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { GroupState } from '../../../model/frame.ts'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { formatCount } from '../../format.ts'
import { linkTo } from '../../state/location.ts'
import { request } from '../../state/requests.ts'
import { ResetDialog } from './reset-dialog.tsx'

export function GroupActions({ group }: { readonly group: GroupState }): JSX.Element {
  const { id, members, offsets = [], omittedOffsets = 0 } = group
  const [action, setAction] = useState<'reset' | 'delete' | null>(null)
  const close = (): void => setAction(null)

  const remove = async (): Promise<string> => {
    await request({ method: 'DELETE', path: 'api/group', body: { id } })
    location.hash = linkTo('groups')
    return `Deleted group ${id}.`
  }

  const policy = group.type === 'share' ? 'share.auto.offset.reset' : 'auto.offset.reset'
  const warning = members > 0 && (
    <p class="callout warn">
      The group has {formatCount(members, 'member')}. Kafka rejects this change until it has none.
    </p>
  )

  return (
    <>
      <button class="danger" onClick={() => setAction('delete')}>
        Delete group
      </button>
      {group.isConnect !== true && (
        <button class="primary" onClick={() => setAction('reset')}>
          Reset offsets
        </button>
      )}
      {action === 'reset' && (
        <ResetDialog group={group} onClose={close}>
          {warning}
        </ResetDialog>
      )}
      {action === 'delete' && (
        <ConfirmDialog
          title={`Delete group ${id}?`}
          verb="Delete group"
          loss={`This permanently deletes the group and its offsets in ${formatCount(offsets.length + omittedOffsets, 'partition')}. If its consumers return, ${policy} decides where they start.`}
          onConfirm={remove}
          onClose={close}
        >
          {warning}
        </ConfirmDialog>
      )}
    </>
  )
}
