import type { JSX } from 'preact'
import { useDashboard } from '../../state/context.ts'
import { RecordBrowser as LiveRecords } from '../topics/record-browser.tsx'
import { TailRecords } from '../topics/tail-records.tsx'
import { TracedRecords } from '../topics/traced-records.tsx'

interface RecordBrowserProps {
  /** Only a trace can list the records of all topics. */
  readonly topic?: string
  readonly isEmbedded?: boolean
}

export function RecordBrowser({ topic }: RecordBrowserProps): JSX.Element {
  const { frame, page, trace } = useDashboard()
  if (trace !== undefined || topic === undefined) return <TracedRecords topic={topic} />
  if (page.features !== null) return <LiveRecords topic={topic} revision={0} />
  return <TailRecords partitions={frame.partitions.filter((each) => each.topic === topic)} />
}
