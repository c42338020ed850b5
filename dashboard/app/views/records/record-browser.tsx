import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { useDashboard } from '../../state/context.ts'
import { useLocation } from '../../state/location.ts'
import { LiveRecords } from './live-records.tsx'
import { StoredRecords } from './stored-records.tsx'

interface RecordBrowserProps {
  /** Only a trace can list the records of all topics. */
  readonly topic?: string
  /** Omits the filters, for a list that is not the subject of its page. */
  readonly isEmbedded?: boolean
}

export function RecordBrowser({ topic, isEmbedded = false }: RecordBrowserProps): JSX.Element {
  const { frame, page } = useDashboard()
  const { query } = useLocation()
  const link = query.has('offset') ? `${query.get('partition')}:${query.get('offset')}` : null
  const partitionCount = frame.partitions.filter((each) => each.topic === topic).length
  const liveTopic = page.features === null ? undefined : topic

  // The live list does not depend on the frames, so it is not redrawn for each of them.
  const live = useMemo(() => {
    if (liveTopic === undefined) return null

    const [, partition, offset] = /^(\d+):(\d+)$/.exec(link ?? '') ?? []
    const linked =
      offset === undefined ? undefined : { partition: Number(partition), offset: Number(offset) }
    return (
      <>
        {link !== null && linked === undefined && (
          <p class="callout warn">A link to a record needs a numeric partition and offset.</p>
        )}
        <LiveRecords
          key={`${liveTopic} ${link}`}
          topic={liveTopic}
          partitionCount={partitionCount}
          linked={linked}
          hasFilters={!isEmbedded}
        />
      </>
    )
  }, [liveTopic, partitionCount, link, isEmbedded])

  return <div class="record-browser">{live ?? <StoredRecords topic={topic} />}</div>
}
