import { expect, it } from 'vitest'
import { SOURCE_MAIN } from '../../../tools/build/current-main.ts'
import { testCluster } from '../../support/fixture/fixture-clients.ts'
import { CliProcess } from '../../support/process/cli-process.ts'

it('prints the records of a topic with kafkette console-consumer', async () => {
  const k = await testCluster({
    brokers: 1,
    topics: { orders: { partitions: 1, records: ['a', 'b'] } },
  })
  const line = `console-consumer --bootstrap-server ${k.bootstrapServers} --topic orders --from-beginning --max-messages 2`

  const { code, stdout, stderr } = await new CliProcess(SOURCE_MAIN, line.split(' ')).end()

  expect({ code, stdout, stderr }).toMatchObject({ code: 0, stdout: 'a\nb\n' })
})
