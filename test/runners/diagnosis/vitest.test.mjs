import { createRequire } from 'node:module'
import { startCluster } from 'kafkette'
import { clusterTest } from 'kafkette/vitest'
import * as vitest from 'vitest'

const cases = createRequire(import.meta.url)('./cases.cjs')
const { test, vi } = vitest

cases.defineCases({ ...vitest, ...vi, failing: test.fails, withTimeout: test }, startCluster)
cases.defineRetryCases((name, run) => test(name, { retry: 1 }, run), startCluster)

const withCluster = clusterTest()
cases.defineAdapterCases((name, run) => withCluster(name, ({ k }) => run(k)))
withCluster.concurrent('fails-concurrent', ({ k }) => cases.fail(k, 'concurrent'))
withCluster.concurrent('passes-concurrent', ({ k }) => k.topic())
