// Follows the log of a broker until it has started, takes one more step, and fails with code 3.
import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { connect } from 'node:net'
import { Kafka, logLevel } from 'kafkajs'

const [port = '', step] = process.argv.slice(2)
const socketPath = process.env['DOCKER_HOST']!.replace(/^unix:..|^npipe:../, '')

async function send(method: string, path: string, body?: object): Promise<IncomingMessage> {
  const sent = request({ socketPath, method, path, agent: false }).end(JSON.stringify(body))
  return ((await once(sent, 'response')) as [IncomingMessage])[0]
}

if (step !== 'adopt') {
  // The container's own command sends requests too, but it is no client of the tests.
  const script = `/etc/kafka/docker/run &
    kafka-topics --bootstrap-server localhost:9092 --create --topic orders; sleep infinity`
  await send('POST', '/containers/create?name=kafka', {
    Image: 'apache/kafka:4.0.0',
    Cmd: ['sh', '-c', script],
    HostConfig: { PortBindings: { '9092/tcp': [{ HostPort: port }] } },
  })
  await send('POST', '/containers/kafka/start')
}

const awaited = step === 'adopt' ? 'Kafka Server started' : 'Created topic orders'
for await (const chunk of await send('GET', '/containers/kafka/logs?stdout=1&follow=1')) {
  if (String(chunk).includes(awaited)) break
}

if (step === 'probe') await once(connect(Number(port), '127.0.0.1').end().resume(), 'close')
if (step === 'connect')
  await new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING }).admin().connect()
process.exit(3)
