// Must print nothing. Node's runner prints a summary once it has started.
import { mock } from 'node:test'
import { startCluster } from 'kafkette'

const k = await startCluster({ onEvent: mock.fn() })
await k.stop()
