// The lag monitor loads fastify, prom-client and re2js on demand, which bundling could break.
import { expect, it } from 'vitest'
import { eventually } from '../support/eventually.ts'
import { UserProject } from './support/user-project.ts'

it('serves the status and the metrics of a group', async () => {
  const project = await UserProject.shared()
  project.write(
    'monitor.sh',
    `server="--bootstrap-server $KAFKA_BOOTSTRAP_SERVERS"
    kafkette topics $server --create --topic orders
    seq 5 | kafkette console-producer $server --topic orders
    kafkette consumer-groups $server --group billing --topic orders --reset-offsets --to-offset 2 --execute
    kafkette lag-monitor $server --port 0 --group-allowlist ^bill`,
  )
  await using command = project.start('kafkette start -- sh -e monitor.sh')
  await eventually(() => expect(command.output).toContain('/metrics'))
  const [groupsUrl, metricsUrl] = command.output.match(/http:\S+/g)!
  await eventually(async () => {
    const response = await fetch(`${groupsUrl}/billing/lag`)
    expect(await response.json()).toMatchObject({ status: { status: 'ERR', totallag: 3 } })
  })
  expect(await (await fetch(metricsUrl!)).text()).toContain(
    'burrow_kafka_consumer_lag_total{cluster="local",consumer_group="billing"} 3\n',
  )
})
