// A real Prometheus scrapes the installed package. The test fails if `prometheus` is not on PATH.
import { expect, it } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { eventually } from '../../support/eventually.ts'
import { UserProject } from '../support/user-project.ts'

interface QueryResponse {
  readonly data: {
    readonly result: readonly { readonly value: [number, string] }[]
  }
}

const GROUP = 'a "quoted" \\n,\ngroup'

/** Loads a cluster, prints its URL, and kills broker 3 when the file `kill` appears. */
const SCRIPT = `
import { existsSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { startCluster } from 'kafkette'

const k = await startCluster({ brokers: 3, metrics: true, connect: { workers: 1 } })
await k.moveController(1)
await k.admin.createTopics([{ name: 'orders', assignments: [[3, 1, 2]] }])
await k.produce('orders', ['a', 'b', 'c', 'd', 'e'])
await k.admin.groups.alterOffsets(${JSON.stringify(GROUP)}, [{ topic: 'orders', partition: 0, offset: 2 }])
await k.connect.run({ name: 'lines', 'connector.class': 'FileStreamSource', file: 'lines.txt', topic: 'lines' })
console.log('scrape', k.metricsUrl)
while (!existsSync('kill')) await setTimeout(20)
await k.broker(3).kill()
`

const LOADED: Readonly<Record<string, number>> = {
  up: 1,
  kafka_brokers: 3,
  'sum(kafka_controller_kafkacontroller_activecontrollercount)': 1,
  'sum(kafka_server_replicamanager_underreplicatedpartitions)': 0,
  'sum(kafka_server_brokertopicmetrics_messagesin_total{topic="orders"})': 5,
  'sum(kafka_log_log_logendoffset{topic="orders"})': 15,
  'kafka_topic_partition_leader{topic="orders"}': 3,
  [`kafka_consumergroup_lag_sum{consumergroup=${JSON.stringify(GROUP)}}`]: 3,
  'kafka_topic_partition_current_offset - on (topic, partition) group_right () (kafka_consumergroup_current_offset >= 0)': 3,
  'kafka_connect_source_task_source_record_write_total{connector="lines"}': 2,
  'count(kafka_connect_connector_status{status="running"})': 1,
}

const AFTER_KILL: Readonly<Record<string, number>> = {
  up: 1,
  kafka_brokers: 2,
  'kafkette_node_up{node="3"}': 0,
  'count(kafka_server_replicamanager_leadercount)': 2,
  'max(kafka_controller_kafkacontroller_fencedbrokercount)': 1,
  'kafka_topic_partition_leader{topic="orders"}': 1,
  'kafka_topic_partition_under_replicated_partition{topic="orders"}': 1,
  'sum(kafka_consumergroup_lag)': 3,
}

it('gives PromQL queries the state of a cluster before and after a broker is killed', async () => {
  const project = await UserProject.shared()
  await project.run('prometheus --version')
  project.write('lines.txt', 'one\ntwo\n')
  project.write('cluster.mjs', SCRIPT)
  await using cluster = project.start('node cluster.mjs')
  await eventually(() => expect(cluster.output).toMatch(/scrape \S+\n/))
  const target = new URL(/scrape (\S+)/.exec(cluster.output)![1]!)
  project.write('prometheus.yml', {
    global: { scrape_interval: '1s' },
    scrape_configs: [{ job_name: 'kafka', static_configs: [{ targets: [target.host] }] }],
  })
  const address = `127.0.0.1:${await findFreePort()}`
  await using prometheus = project.start(
    `prometheus --config.file=prometheus.yml --storage.tsdb.path=data --web.listen-address=${address}`,
  )

  const expectResults = (expected: Readonly<Record<string, number>>): Promise<void> =>
    eventually(async () => {
      for (const [query, value] of Object.entries(expected)) {
        const response = await fetch(
          `http://${address}/api/v1/query?${new URLSearchParams({ query }).toString()}`,
        )
        const { data } = (await response.json()) as QueryResponse
        const values = data.result.map((series) => Number(series.value[1]))
        expect(values, `${query}\n${prometheus.output}`).toEqual([value])
      }
    })
  await expectResults(LOADED)
  project.write('kill', '')
  await expectResults(AFTER_KILL)
})
