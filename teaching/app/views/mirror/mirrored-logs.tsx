import type { ComponentChildren, JSX } from 'preact'
import type { MirrorRow, MirrorSide, MirrorState } from '../../../../dashboard/model/index.ts'
import { Badge, formatCount, formatNumber } from '../../../../dashboard/app/index.ts'

/** The two logs side by side, with each record next to its copy. */
export function MirroredLogs({ mirror }: { readonly mirror: MirrorState }): JSX.Element {
  const { source, target, checkpoint, rows, omitted } = mirror
  const translated = checkpoint?.offset ?? null
  // The end of the target's log belongs directly below its last record.
  const firstPending = rows.findLastIndex(({ copy }) => copy !== null) + 1
  const cellsOfEnd = (side: MirrorSide, index: number, endIndex: number): JSX.Element => (
    <LogCells
      offset={index === endIndex ? side.log?.end : undefined}
      side={side}
      translated={side === target ? translated : null}
    />
  )
  return (
    <div class="table-frame" role="group" aria-label="Logs" tabIndex={0}>
      <table class="mirrored-logs" aria-label="Records and their copies">
        {omitted > 0 && <caption>Not shown: {formatCount(omitted, 'older record')}</caption>}
        <thead>
          <tr>
            <th scope="col" class="offset">
              Offset
            </th>
            <th scope="col" class="source">
              Record on {source.alias}
            </th>
            <th scope="col" class="transfer">
              Link
            </th>
            <th scope="col" class="offset">
              Offset
            </th>
            <th scope="col">Record on {target.alias}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={row.original.offset}>
              <LogCells offset={row.original.offset} side={source}>
                <Value row={row} /> {row.original.isProcessed && <Badge>processed</Badge>}
              </LogCells>
              <td class="transfer">{transferOf(row, source)}</td>
              {row.copy === null ? (
                cellsOfEnd(target, index, firstPending)
              ) : (
                <LogCells offset={row.copy.offset} side={target} translated={translated}>
                  <Value row={row} /> {row.copy.isProcessed && processedCopy(row)}
                </LogCells>
              )}
            </tr>
          ))}
          <tr>
            {cellsOfEnd(source, rows.length, rows.length)}
            <td />
            {cellsOfEnd(target, rows.length, firstPending)}
          </tr>
        </tbody>
      </table>
    </div>
  )
}

interface LogCellsProps {
  /** Undefined leaves the cells empty. */
  readonly offset: number | undefined
  readonly side: MirrorSide
  /** The offset in the group's checkpoint. */
  readonly translated?: number | null
  /** The record. Without one, the offset is the end of the log. */
  readonly children?: ComponentChildren
}

function LogCells({ offset, side, translated, children }: LogCellsProps): JSX.Element {
  if (offset === undefined) return <td colSpan={2} />
  const kind = children === undefined ? 'muted' : `record${side.isUp ? '' : ' down'}`
  return (
    <>
      <td class={`offset ${kind}`}>{formatNumber(offset)}</td>
      <td class={kind}>
        {children ?? 'end of log'}{' '}
        {offset === translated && (
          <Badge tone="accent">
            translated<span class="wide-only"> offset</span>
          </Badge>
        )}{' '}
        {offset === side.committed && (
          <Badge tone="accent">
            committed<span class="wide-only"> offset</span>
          </Badge>
        )}
      </td>
    </>
  )
}

function Value({ row }: { readonly row: MirrorRow }): JSX.Element {
  return <code>{row.value ?? 'null'}</code>
}

function transferOf({ copy }: MirrorRow, source: MirrorSide): JSX.Element {
  if (copy !== null)
    return (
      <span class="muted">
        <span class="wide-only">mirrored</span> →
      </span>
    )
  return source.isUp ? <Badge tone="warn">pending</Badge> : <Badge tone="bad">lost</Badge>
}

function processedCopy({ original }: MirrorRow): JSX.Element {
  return original.isProcessed ? <Badge tone="warn">reprocessed</Badge> : <Badge>processed</Badge>
}
