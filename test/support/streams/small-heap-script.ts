// Runs topologies whose data exceeds a heap of 128 MiB, and prints the outcome of each.
//
//   node --max-old-space-size=128 small-heap-script.ts BOOTSTRAP_SERVERS STATE_DIR
import { join } from 'node:path'
import {
  KafkaStreams,
  Stores,
  StreamsBuilder,
  TopologyTestDriver,
  type KStream,
  type StoreBuilder,
} from 'kafkette/streams'
import { messageOf } from '../../../src/base/errors.ts'
import { openTaskStorage } from '../../../platform/streams/state/lmdb-storage.ts'

const [bootstrapServers = '', stateDir = ''] = process.argv.slice(2)
const LARGE = 'x'.repeat(500_000)
const print = (outcome: unknown) => void process.stdout.write(`${messageOf(outcome)}\n`)

function* endless(): Generator<string> {
  for (let index = 0; ; index += 1) yield String(index)
}

/** The helper in drive-stream.ts loads the sources, and the heap flag bypasses their compile cache. */
function streamTopology(build: (input: KStream<string, string>) => { to(topic: string): void }) {
  const builder = new StreamsBuilder()
  build(builder.stream('in')).to('out')
  return builder.build()
}

function withStore<S>(store: StoreBuilder<S>, use: (api: S) => unknown): void {
  const topology = streamTopology((stream) =>
    stream.process(() => ({ process() {} }), { stores: [store] }),
  )
  using driver = new TopologyTestDriver(topology, { stateDir })
  try {
    print(use(driver.getStateStore(store)))
  } catch (error) {
    print(error)
  }
}

function writeToManyTasks(): void {
  const storages = Array.from({ length: 40 }, (_, task) =>
    openTaskStorage(join(stateDir, `${task}`), { discardUncheckpointed: false }),
  )
  for (const store of storages.map((storage) => storage.openStore('s', 'keyValue'))) {
    for (const key of 'abcdefgh') store.put(key, Buffer.from(LARGE).toString())
  }
  for (const storage of storages) storage.close()
}

writeToManyTasks()
withStore(Stores.session('sessions', { retentionMs: 1000, logging: false }), (store) => {
  for (let index = 0; index < 400; index += 1) {
    store.put({ key: `${index}`, window: { startMs: 0, endMs: index % 10 } }, LARGE)
  }
  return Array.from(store.findSessionsByEnd(0, 9), ({ key }) => key.window.endMs).join('')
})
// Here even the keys do not fit in one slice.
withStore(
  Stores.session('keys', { retentionMs: 1000, logging: false, storeType: 'inMemory' }),
  (store) => {
    for (let index = 0; index < 70; index += 1) {
      store.put({ key: index + LARGE, window: { startMs: 0, endMs: index % 10 } }, 'v')
    }
    return Array.from(store.findSessionsByEnd(0, 9), ({ key }) => key.window.endMs).join('')
  },
)
withStore(Stores.keyValue('values', { storeType: 'inMemory', logging: false }), (store) => {
  for (const key of endless()) store.put(key, LARGE)
})
for (const topology of [
  streamTopology((stream) => stream.flatMapValues(endless)),
  streamTopology((stream) => stream.flatMapValues(endless).mapValuesAsync(String)),
]) {
  const streams = new KafkaStreams(topology, {
    applicationId: 'app',
    bootstrapServers,
    processingExceptionHandler: () => 'continue',
  })
  void streams.start()
  await streams.closed.catch(print)
}
