import type { JSX } from 'preact'
import { useMemo, useRef, useState } from 'preact/hooks'
import type { Frame } from '../../../../fixture/observer/model/frame.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { Caption } from './caption.tsx'
import { Flights } from './flights.tsx'
import { useFrameBeforeArrival, usePrefersReducedMotion, useSize } from './hooks.ts'
import { layOut, type Layout } from './layout.ts'
import { Glossary, Legend } from './legend.tsx'
import { MessageList, RecentMessages } from './message-list.tsx'
import { PartitionPicker } from './partition-picker.ts'
import { Picture } from './picture.tsx'
import { Popover } from './popover.tsx'
import { SubjectSelect } from './subject-select.tsx'
import { parseSubject, type Subject } from './subject.ts'
import { TERMS, termsIn, type Term } from './terms.ts'

/** The URL's `id` selects the subject; see `parseSubject`. */
export function FlowView(): JSX.Element {
  const dashboard = useDashboard()
  const { id } = useLocation()
  const canvas = useRef<HTMLDivElement>(null)
  const [size, isStill] = [useSize(canvas), usePrefersReducedMotion()]
  const [ownSelection, setOwnSelection] = useState<number | null>(null)
  const [ownRoutine, setOwnRoutine] = useState(false)
  const [showsFollowers, setShowsFollowers] = useState<boolean>()
  const { playback, showsRoutine = ownRoutine, onSelectMessage = setOwnSelection } = dashboard
  const [selected, stoppedAt] = [
    dashboard.selectedMessage ?? ownSelection,
    playback?.stoppedAt ?? null,
  ]
  const frame = useFrameBeforeArrival(dashboard.frame, isStill ? null : stoppedAt)
  const { nodes, topics, partitions, groups, workers, clients, cuts } = frame
  const subject = useMemo(() => parseSubject(id, frame), [id, topics, groups])
  const picker = useMemo(() => new PartitionPicker(), [id])
  const isControllable = dashboard.page.features !== null
  // Most frames change only the time and the messages, and leave the picture as it is.
  const layout = useMemo(
    () =>
      size === null
        ? null
        : layOut(frame, { subject, size, picker, showsFollowers, isControllable }),
    [nodes, partitions, groups, workers, clients, subject, size, showsFollowers],
  )
  const picture = useMemo(
    () => layout !== null && <Picture layout={layout} nodes={nodes} cuts={cuts} />,
    [layout, nodes, cuts],
  )
  const terms = useTerms(layout, frame, id)
  const [glossary, legend] = useMemo(
    () => [<Glossary terms={terms} />, <Legend terms={terms} />],
    [terms],
  )
  const recent = useMemo(() => new RecentMessages(), []).update(dashboard.frame, showsRoutine)
  const captioned = [...dashboard.frame.messages, ...recent].find(
    (each) => each.id === (selected ?? stoppedAt),
  )
  const selection = { selected, onSelect: onSelectMessage }
  return (
    <section class="flow" aria-labelledby="flow-title">
      <div class="flow-bar">
        <h2 id="flow-title">Flow of</h2>
        <SubjectSelect subject={subject} />
        <Omitted layout={layout} />
        {layout?.partitions.some(({ partition }) => partition.replicas.length > 1) === true && (
          <Toggle label="Followers" isOn={layout.showsFollowers} onChange={setShowsFollowers} />
        )}
        {dashboard.showsRoutine === undefined && (
          <Toggle label="Routine messages" isOn={ownRoutine} onChange={setOwnRoutine} />
        )}
        <Popover title="Messages">
          <MessageList messages={recent} nodes={nodes} {...selection} />
        </Popover>
        {glossary}
      </div>
      <div class="canvas" ref={canvas}>
        {picture}
        {layout?.partitions.length === 0 && <Empty subject={subject} frame={frame} />}
        {layout !== null && (
          <Flights layout={layout} showsRoutine={showsRoutine} isStill={isStill} {...selection} />
        )}
      </div>
      <Caption message={captioned} />
      {legend}
    </section>
  )
}

/** A term stays until the subject changes, so that the legend does not flicker. */
function useTerms(layout: Layout | null, { cuts }: Frame, subject: string | null): readonly Term[] {
  const names = useMemo(() => new Set<string>(), [subject])
  useMemo(() => {
    for (const name of layout === null ? [] : termsIn(layout, cuts.length > 0)) names.add(name)
  }, [layout, cuts, names])
  return useMemo(
    () => Object.entries(TERMS).flatMap(([name, term]) => (names.has(name) ? [term] : [])),
    [names, names.size],
  )
}

function Omitted({ layout }: { readonly layout: Layout | null }): JSX.Element {
  const text = layout?.omitted.length ? `Not shown: ${layout.omitted.join(', ')}` : ''
  return (
    <span class="omitted" title={text}>
      {text}
    </span>
  )
}

interface ToggleProps {
  readonly label: string
  readonly isOn: boolean
  readonly onChange: (isOn: boolean) => void
}

function Toggle({ label, isOn, onChange }: ToggleProps): JSX.Element {
  return (
    <label class="checkbox">
      <input type="checkbox" checked={isOn} onChange={() => onChange(!isOn)} />
      {label}
    </label>
  )
}

interface EmptyProps {
  readonly subject: Subject
  readonly frame: Frame
}

function Empty({ subject, frame }: EmptyProps): JSX.Element | null {
  const { features } = useDashboard().page
  if (subject.kind === 'quorum' && frame.nodes.length > 0) return null
  let text = 'There are no topics yet.'
  if (frame.nodes.length === 0) text = 'There are no brokers yet.'
  else if ('name' in subject && subject.kind !== 'group') {
    text = `There is no ${subject.kind} ${subject.name}.`
  }
  return (
    <p class="empty">
      {text} {features !== null && <a href={linkTo('topics')}>Create a topic</a>}
    </p>
  )
}
