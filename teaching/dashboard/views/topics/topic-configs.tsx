import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { ConfigRow } from '../../../../fixture/observer/model/responses.ts'
import { Badge } from '../../components/badge.tsx'
import { Checkbox } from '../../components/fields.tsx'
import { Problem } from '../../components/problem.tsx'
import { Table } from '../../components/table.tsx'
import { usePolling, withQuery } from '../../state/requests.ts'

const REFRESH_MS = 5000
/** Shown even if the topic does not set them. */
const MAIN_CONFIGS = new Set(['cleanup.policy', 'min.insync.replicas', 'retention.ms'])

export function TopicConfigs({ topic }: { readonly topic: string }): JSX.Element {
  const [showsAll, setShowsAll] = useState(false)
  const path = withQuery('api/configs', { topic })
  const { value, error } = usePolling<readonly ConfigRow[]>(path, REFRESH_MS)
  const rows = (value ?? []).filter(
    ({ name, isOverride }) => showsAll || isOverride || MAIN_CONFIGS.has(name),
  )
  return (
    <section aria-labelledby="configs-title">
      <div class="heading">
        <h3 id="configs-title">Configuration</h3>
        <Checkbox label="Show all defaults" onChange={setShowsAll} />
      </div>
      <Problem error={error} />
      <Table
        noun="configs"
        rows={rows}
        pageSize={50}
        empty="Loading…"
        columns={[
          { title: 'Name', cell: ({ name }) => name },
          { title: 'Value', kind: 'text', cell: (config) => <code>{config.value}</code> },
          {
            title: 'Source',
            cell: ({ isOverride }) => (isOverride ? <Badge tone="accent">topic</Badge> : 'broker'),
          },
        ]}
      />
    </section>
  )
}
