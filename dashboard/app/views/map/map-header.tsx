import type { JSX } from 'preact'
import { Checkbox } from '../../components/fields.tsx'
import { Menu } from '../../components/menu.tsx'
import { ViewHeader } from '../../components/view-header.tsx'
import { formatCount } from '../../format.ts'
import { SampleButtons } from '../../panels/traffic-panel.tsx'
import { linkTo } from '../../state/location.ts'
import type { Graph } from './graph.ts'
import { hasProblem, isAllowed, type MapFilter } from './visible-graph.ts'

interface MapHeaderProps {
  readonly graph: Graph
  readonly filter: MapFilter
  readonly onChange: (filter: MapFilter) => void
}

export function MapHeader({ graph, filter, onChange }: MapHeaderProps): JSX.Element {
  const { focus, showsOnlyProblems } = filter
  const problems = graph.nodes.filter((node) => isAllowed(node, filter) && hasProblem(node)).length
  const change = (part: Partial<MapFilter>): void => onChange({ ...filter, ...part })

  return (
    <ViewHeader
      title={graph.nodes.find(({ id }) => id === focus)?.name ?? focus ?? 'Map'}
      parent={focus === null ? undefined : { title: 'Map', href: linkTo('map') }}
      detail={<span class="wide-only">Arrows show records per second</span>}
    >
      {(problems > 0 || showsOnlyProblems) && (
        <button
          class="danger"
          title="Show only the problems"
          aria-pressed={showsOnlyProblems}
          onClick={() => change({ showsOnlyProblems: !showsOnlyProblems })}
        >
          {formatCount(problems, 'problem')}
        </button>
      )}
      <input
        type="search"
        aria-label="Filter by name"
        placeholder="Filter"
        value={filter.text}
        onInput={({ currentTarget }) => change({ text: currentTarget.value })}
      />
      <Menu label="Map options" isIconOnly>
        <Checkbox
          label="Internal topics"
          initial={filter.showsInternal}
          onChange={(showsInternal) => change({ showsInternal })}
        />
        <Checkbox
          label="Idle services"
          initial={filter.showsIdle}
          onChange={(showsIdle) => change({ showsIdle })}
        />
        <SampleButtons />
      </Menu>
    </ViewHeader>
  )
}
