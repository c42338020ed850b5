import { clusterTest } from 'kafkette/vitest'
import { afterAll, afterEach, beforeAll, beforeEach, describe } from 'vitest'
import { defineCases, OPTIONS } from './cases.cjs'

const withCluster = clusterTest(OPTIONS)
const test = (name, body, timeout = 60_000) => withCluster(name, { timeout }, ({ k }) => body(k))

defineCases({ describe, test, beforeAll, afterAll, beforeEach, afterEach })
