// A NestJS request-reply microservice, tested with ts-jest in a CommonJS project.
import type { INestMicroservice } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { ClientKafka, Transport } from '@nestjs/microservices'
import { startCluster, type Cluster } from 'kafkette'
import { firstValueFrom } from 'rxjs'
import { MathModule } from './math.module'

let k: Cluster
let app: INestMicroservice
let client: ClientKafka

beforeAll(async () => {
  // Nest subscribes at startup and fails if a topic is missing. Declare the topic of each message
  // pattern, and its reply topic.
  k = await startCluster({ timing: 'fast', topics: { sum: {}, 'sum.reply': {} } })
  const options = {
    client: k.clientConfig('kafkajs'),
    consumer: { groupId: 'math' },
    subscribe: { fromBeginning: true },
  }

  app = await NestFactory.createMicroservice(MathModule, {
    transport: Transport.KAFKA,
    options,
    logger: ['error'],
  })
  await app.listen()

  client = new ClientKafka(options)
  client.subscribeToResponseOf('sum')
  await client.connect()
})

afterAll(async () => {
  await client.close()
  await app.close()
  await k.stop()
})

test('replies with the sum', async () => {
  const reply = await firstValueFrom(client.send('sum', { numbers: [1, 2, 3] }))

  expect(reply).toEqual({ total: 6 })
  expect(await k.read('sum.reply')).toMatchObject([{ value: '{"total":6}' }])
})
