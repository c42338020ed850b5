// The cluster starts before Node's runner does.
import { after, test } from 'node:test'
import { startCluster } from 'kafkette'
import cases from './cases.cjs'

const k = await startCluster()
after(() => k.stop())

test('fails-top-level', () => cases.fail(k, 'top-level'))
