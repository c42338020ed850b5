import type { ComponentChildren, JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { isTaught } from '../../../model/concepts.ts'
import { Dialog } from '../../components/dialog.tsx'
import { IconButton } from '../../components/icon-button.tsx'
import { Menu } from '../../components/menu.tsx'
import { formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { Caption } from './caption.tsx'
import type { Layout } from './layout.ts'
import { Glossary } from './legend.tsx'
import { MessageList, RecentMessages } from './message-list.tsx'
import type { PartitionPage } from './partition-page.ts'
import { SubjectSelect } from './subject-select.tsx'
import type { PictureSubject } from './subject.ts'
import type { Term } from './terms.ts'

interface FlowBarProps {
  readonly subject: PictureSubject
  readonly layout: Layout | null
  readonly terms: readonly Term[]
  readonly showsRoutine: boolean
  readonly selected: number | null
  readonly onSelect: (id: number) => void
  readonly onPage: (index: number) => void
  readonly onFollowers: (isOn: boolean) => void
  readonly onRoutine: (isOn: boolean) => void
}

/** The row above the picture. A lesson chooses the subject, so there the menu has that control. */
export function FlowBar(props: FlowBarProps): JSX.Element {
  const { subject, layout, terms, showsRoutine, selected, onSelect } = props
  const dashboard = useDashboard()
  const { frame, playback, taught } = dashboard
  const [showsTerms, setShowsTerms] = useState(false)

  const recent = useMemo(() => new RecentMessages(), []).update(frame, showsRoutine)
  const captioned = [...frame.messages, ...recent].find(
    ({ id }) => id === (selected ?? playback?.stoppedAt),
  )
  const isGuided = taught !== undefined || playback?.isContinuous === true
  const hasFollowers =
    isTaught(taught, 'replica') &&
    layout?.page.partitions.some(({ replicas }) => replicas.length > 1) === true

  return (
    <div class="flow-bar">
      {!isGuided && <SubjectSelect subject={subject} />}
      {layout !== null && <Pager page={layout.page} onPage={props.onPage} />}
      <Caption message={captioned} omitted={layout?.omitted ?? []} />
      <Menu label="View" class="quiet">
        {isGuided && <SubjectSelect subject={subject} />}
        {hasFollowers && (
          <Toggle isOn={layout.showsFollowers} onChange={props.onFollowers}>
            Followers
          </Toggle>
        )}
        {isTaught(taught, 'message') && dashboard.showsRoutine === undefined && (
          <Toggle isOn={showsRoutine} onChange={props.onRoutine}>
            Routine messages
          </Toggle>
        )}
        <button onClick={() => setShowsTerms(true)}>Symbols and terms</button>
        {isTaught(taught, 'message') && (
          <MessageList
            messages={recent}
            nodes={frame.nodes}
            selected={selected}
            onSelect={onSelect}
          />
        )}
      </Menu>
      {showsTerms && (
        <Dialog title="Symbols and terms" onClose={() => setShowsTerms(false)}>
          <Glossary terms={terms} />
        </Dialog>
      )}
    </div>
  )
}

interface PagerProps extends Pick<FlowBarProps, 'onPage'> {
  readonly page: PartitionPage
}

/** Paging wraps around from the last page to the first. */
function Pager({
  page: { partitions, index, size, total },
  onPage,
}: PagerProps): JSX.Element | null {
  const count = Math.ceil(total / size)
  if (count <= 1) return null

  const range = [...new Set([1, partitions.length])].map((each) =>
    formatNumber(index * size + each),
  )
  return (
    <div class="pages">
      <IconButton
        icon="back"
        label="Previous partitions"
        onClick={() => onPage((index + count - 1) % count)}
      />
      <span>
        {`${range.join('–')} of ${formatNumber(total)}`}
        <span class="wide-only"> partitions</span>
      </span>
      <IconButton
        icon="forward"
        label="Next partitions"
        onClick={() => onPage((index + 1) % count)}
      />
    </div>
  )
}

interface ToggleProps {
  readonly isOn: boolean
  readonly onChange: (isOn: boolean) => void
  readonly children: ComponentChildren
}

function Toggle({ isOn, onChange, children }: ToggleProps): JSX.Element {
  return (
    <label class="checkbox">
      <input type="checkbox" checked={isOn} onChange={() => onChange(!isOn)} />
      {children}
    </label>
  )
}
