import { after, afterEach, before, beforeEach, describe, it } from 'node:test'
import { useCluster } from 'kafkette/node-test'
import { defineCases, OPTIONS } from './cases.cjs'

const k = await useCluster(OPTIONS)
const test = (name, body, timeout = 60_000) => it(name, { timeout }, () => body(k))

defineCases({ describe, test, beforeAll: before, afterAll: after, beforeEach, afterEach })
