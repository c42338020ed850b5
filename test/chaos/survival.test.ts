// Our clients, Connect, the registry, Streams and MirrorMaker survive every maintenance fault.
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { StartClusterOptions } from '../../fixture/index.ts'
import {
  FAULT_KINDS,
  FAULTS,
  isMaintenance,
  type ClusterFaultKind,
} from '../../failures/faults/table.ts'
import { Site } from '../support/survival/site.ts'
import { coreIf } from '../support/tiers/core-tests.ts'

const CORE_STEPS = new Set(['new-address all-at-once', 'recreate-topic'])
const START_TIMEOUT_MS = 300_000

const CLUSTERS = {
  'a plain cluster': {},
  'a secured cluster': {
    security: { tls: true, mechanisms: ['SCRAM-SHA-256'], users: { shop: 'first' } },
  },
  'release 3.9': { protocol: '3.9' },
} as const satisfies Record<string, StartClusterOptions>

function clusterFor(kind: ClusterFaultKind): keyof typeof CLUSTERS {
  const { needs } = FAULTS[kind]
  if (needs.includes('releases')) return 'release 3.9'

  const isSecured = needs.includes('certificates') || needs.includes('passwords')
  return isSecured ? 'a secured cluster' : 'a plain cluster'
}

describe.each(Object.entries(CLUSTERS))('on %s, every component survives', (name, options) => {
  const kinds = FAULT_KINDS.filter((it) => isMaintenance(it) && clusterFor(it) === name)
  let site: Site | undefined

  beforeAll(async () => {
    site = await Site.start(options)
  }, START_TIMEOUT_MS)
  afterAll(() => site?.stop())

  for (const kind of kinds) {
    for (const params of FAULTS[kind].variants ?? [{}]) {
      const title = [kind, ...Object.values(params)].join(' ')
      it(`the fault ${title}`, coreIf(CORE_STEPS.has(title)), async () => {
        await expect(site!.undergo(kind, params)).resolves.toBeUndefined()
      })
    }
  }
})
