// With `import`, the cluster runs inside jest's sandbox.
import { startCluster } from 'kafkette'
import cases from './cases.cjs'

test('fails-imported', () => cases.failOnOwnCluster(startCluster, 'imported'))
