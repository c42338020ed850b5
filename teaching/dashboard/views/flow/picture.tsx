import type { JSX } from 'preact'
import type { Frame } from '../../../../fixture/observer/model/frame.ts'
import { Client, Team } from './client-boxes.tsx'
import { formatPath, pointAt, styleOf } from './geometry.ts'
import type { Layout } from './layout.ts'
import { Node } from './node-box.tsx'
import { PartitionBlock } from './partition-block.tsx'
import { linksOf } from './routes.ts'

interface PictureProps extends Pick<Frame, 'nodes' | 'cuts'> {
  readonly layout: Layout
}

/** Everything but the messages. */
export function Picture({ layout, nodes, cuts }: PictureProps): JSX.Element {
  const { size, headings, isQuorum, partitions, producers, teams } = layout
  const links = linksOf(layout, cuts)
  return (
    <>
      <svg viewBox={`0 0 ${size.width} ${size.height}`} aria-hidden="true">
        <Arrowhead id="flow-arrow" />
        {links.map(({ key, path, isCut }) => (
          <polyline
            key={key}
            class={`link${isCut ? ' cut' : ''}${isQuorum ? '' : ' directed'}`}
            points={formatPath(path)}
          />
        ))}
        {links
          .filter(({ isCut }) => isCut)
          .map(({ key, path }) => (
            <text key={key} class="scissors" {...pointAt(path, 0.5)}>
              ✂
            </text>
          ))}
      </svg>
      {layout.nodes.map((box) => (
        <Node key={box.node.id} box={box} nodes={nodes} cuts={cuts} isQuorum={isQuorum} />
      ))}
      {headings !== null && (
        <div class="side" style={styleOf(headings[0])}>
          <h3>Producers</h3>
          {producers.length === 0 && <span>none</span>}
        </div>
      )}
      {producers.map((box) => (
        <Client key={box.participant.key} box={box} />
      ))}
      {partitions.map((box) => (
        <PartitionBlock
          key={box.partition.id}
          box={box}
          cuts={cuts}
          isLow={box.rect.y > size.height / 2}
        />
      ))}
      {headings !== null && (
        <div class="side" style={styleOf(headings[1])}>
          <h3>Consumers</h3>
          {teams.length === 0 && <span>none</span>}
        </div>
      )}
      {teams.map((box) => (
        <Team key={box.group?.id ?? ''} box={box} />
      ))}
    </>
  )
}

function Arrowhead({ id }: { readonly id: string }): JSX.Element {
  return (
    <marker
      id={id}
      viewBox="0 0 10 10"
      refX={10}
      refY={5}
      markerWidth={0.55}
      markerHeight={0.55}
      markerUnits="userSpaceOnUse"
      orient="auto"
    >
      <path d="M0 0L10 5L0 10z" />
    </marker>
  )
}
