// Runs an application under fake timers, and prints its state once nothing keeps the process alive.
// Usage: closing-script.ts BOOTSTRAP_SERVERS STATE_DIR close|kill|fail
import { writeSync } from 'node:fs'
import { mock } from 'node:test'
import { install } from '@sinonjs/fake-timers'
import { KafkaStreams, Stores, Topology } from 'kafkette/streams'

const [bootstrapServers = '', stateDir, ending] = process.argv.slice(2)
if (ending === 'close') install()
else mock.timers.enable()

const values = Stores.keyValue('values', {})
const topology = new Topology()
  .addSource('source', 'in')
  .addProcessor(
    'put',
    () => ({
      init: (context) => void context.schedule(60_000, 'wallClockTime', () => undefined),
      process({ key, value }, context) {
        if (ending === 'fail' || value === 'skip') throw new Error(value)
        context.getStateStore(values).put(key, value)
      },
    }),
    'source',
  )
  .addStateStore(values, 'put')
const streams = new KafkaStreams(topology, {
  applicationId: `app-${ending}`,
  bootstrapServers,
  stateDir,
  processingGuarantee: 'exactly_once_v2',
  processingExceptionHandler: (_error, { value }) => (value === 'skip' ? 'continue' : 'fail'),
})
streams.on('commit', ({ offsets }) => {
  if (offsets[0]?.offset !== 2) return
  if (ending === 'kill') streams.kill()
  else void streams.close()
})
await streams.start()
process.once('beforeExit', () => writeSync(1, `${streams.state}\n`))
