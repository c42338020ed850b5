import { useEffect } from 'preact/hooks'
import type { FramePartition } from '../../model/frame.ts'
import { useDashboard } from './context.ts'
import { request } from './requests.ts'

/** A broker reports a limited number of log tails, so a view requests the ones that it needs. */
export function useTails(shown: readonly FramePartition[]): void {
  const hasServer = useDashboard().page.features !== null
  const missing = hasServer ? shown.filter(lacksTail).map(({ id }) => id) : []

  useEffect(() => {
    if (missing.length === 0) return

    const body = { partitions: shown.map(({ id }) => id) }
    // The header already reports a server that does not respond.
    request({ method: 'POST', path: 'api/tails', body }).catch(() => undefined)
  }, [missing.join()])
}

function lacksTail({ replicas }: FramePartition): boolean {
  return replicas.some(({ log }) => log !== null && log.end > log.start && log.tail === undefined)
}
