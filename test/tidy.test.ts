// Checks the import rules of docs/architecture.md, and the size and naming of every source file.
import { readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { dirname, join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { manifest } from '../tools/build/manifest.ts'
import { listFiles } from './support/repository-files.ts'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
const LIMIT = 600
const TEST_LIMIT = 800

/** The top-level folders. Each imports only from itself and from earlier rows. */
const TOP_LEVEL = [
  ['src'],
  ['broker', 'platform'],
  ['connect'],
  ['fixture'],
  ['dashboard', 'containers'],
  ['scenarios'],
  ['teaching', 'bench'],
  ['cli'],
  ['tools'],
  ['test', 'examples'],
]

/** Components inside another component's folder. A rule that names the parent does not cover them. */
const NESTED = ['connectors', 'connect/mirror', 'fixture/launch']

/** The same rule for the components. */
const LAYERS = [
  ['src'],
  ['broker', 'connect', 'platform/registry', 'platform/monitor'],
  ['connect/mirror', 'platform/streams'],
  ['connectors'],
  ['failures/history', 'failures/faults'],
  ['failures/causes'],
  ['dashboard/model'],
  ['dashboard/frames'],
  ['scenarios/simulator', 'scenarios/sandbox', 'fixture/launch/process'],
  ['fixture/launch/apache-kafka'],
  ['fixture/launch'],
  ['fixture'],
  ['fixture/dashboard', 'dashboard/app'],
  ['fixture/trace', 'teaching/model', 'teaching/ledger'],
  ['scenarios/chaos', 'scenarios/campaigns', 'containers'],
  ['scenarios/catalogue', 'teaching/lessons', 'bench'],
  ['teaching/playground', 'teaching/app'],
  ['cli'],
  ['tools'],
  ['test', 'examples'],
]

/** The same rule for the folders of Connect. */
const CONNECT_LAYERS = [
  ['api'],
  ['common'],
  ['plugins'],
  ['converters', 'transforms'],
  ['built-in'],
  ['config'],
  ['store'],
  ['runtime'],
  ['herder'],
  ['rest'],
  ['main'],
  ['check', 'testing', 'index.ts', 'plugin-api.ts'],
].map((row) => row.map((name) => `connect/${name}`))

/** And for the fixture. */
const FIXTURE_LAYERS = [
  ['base'],
  ['security'],
  ['options'],
  ['watch', 'connect'],
  ['faults', 'logging'],
  ['node'],
  ['brokers', 'server'],
  ['waits'],
  ['client'],
  ['check', 'registry'],
  ['diagnosis'],
  ['cluster', 'test-failures'],
  ['control', 'mirror', 'lost-time'],
  ['metrics'],
  ['start-cluster.ts', 'deprecated-types.ts'],
  ['runners', 'index.ts', 'internal.ts'],
].map((row) => row.map((name) => `fixture/${name}`))

const INNER_LAYERS: Readonly<Record<string, typeof LAYERS>> = {
  connect: CONNECT_LAYERS,
  fixture: FIXTURE_LAYERS,
}

const CORE = ['src/base', 'src/ports', 'src/wire']
const CONNECTION = 'src/client/network/connection.ts'
const BROKER_SERVICES = [
  'broker/config',
  'broker/metadata',
  'broker/release',
  'broker/replica',
  'broker/coordinator',
  'broker/group',
  'broker/transaction',
  'broker/share-coordinator',
  'broker/share',
  'broker/controller',
  'broker/telemetry',
  'broker/quota',
]
const CONNECT = [...CORE, 'src/client', 'src/real/properties-file.ts', 'connect']
const CONNECT_ENTRIES = ['connect/index.ts', 'connect/rest/index.ts']
const FIXTURE_ENTRIES = new Set([
  'fixture/index.ts',
  'fixture/internal.ts',
  // Every command sets the language, and most of them must not load the fixture.
  'fixture/base/caller-language.ts',
  'fixture/base/caller-names.ts',
])
/** Loads the dashboard and the trace recorder on demand. No other published file imports upward. */
const COMPOSITION_ROOT = 'fixture/start-cluster.ts'
/** These are not published, so they may start the tests' servers. */
const LAUNCHER_USERS = [
  'tools',
  'bench/connectors.ts',
  'bench/connectors',
  'bench/mirror',
  'bench/suite.ts',
]
/** The browser shares only these files with the server. */
const MODEL = [
  'dashboard/model',
  'failures/history/traffic.ts',
  'failures/history/traffic-counts.ts',
]
const FRAMES = ['failures/history', 'failures/causes', 'dashboard/model', 'dashboard/frames']
const DASHBOARD = [...FRAMES, 'fixture/dashboard']
const DASHBOARD_SERVER = [
  'src/base',
  'src/ports',
  'src/real',
  'src/client',
  'broker/index.ts',
  'platform/monitor/index.ts',
  'platform/registry',
  'connectors/index.ts',
  'connect/check/index.ts',
  'connect/config/config-infos.ts',
  'fixture',
  ...DASHBOARD,
]
const SIMULATOR = [...CORE, 'src/client', 'src/sim', ...FRAMES, 'scenarios/simulator']
const FAULTS = 'failures/faults'

/** Further limits on a folder's or file's external imports. The longest matching key applies. */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  'src/base': [],
  'src/ports': ['src/base'],
  'src/ports/batch-scanner.ts': ['src/wire/record-scan.ts'],
  'src/wire': ['src/base'],
  'src/real': ['src/base', 'src/ports'],
  'src/real/scan-thread.ts': ['src/base', 'src/real', 'src/wire/scan-batch.ts'],
  'src/sim': ['src/base', 'src/ports'],
  'src/client': CORE,
  broker: [...CORE, 'src/client'],
  'broker/config/config.ts': [
    'src/base',
    'broker/config/config-keys.ts',
    'broker/config/release-keys.ts',
    'broker/config/setting-checks.ts',
    'broker/release',
  ],
  'broker/config/config-keys.ts': ['src/base/config-def.ts'],
  'broker/log': CORE,
  'broker/metadata': ['src/base', 'src/wire'],
  'broker/release': ['src/base', 'broker/metadata'],
  'broker/replica': [
    ...CORE,
    CONNECTION,
    'src/client/consumer/fetch-session.ts',
    'broker/log',
    'broker/metadata',
    'broker/config/config.ts',
    'broker/quota/sampled-rate.ts',
    'broker/release',
  ],
  'broker/quota': [...CORE, 'broker/metadata'],
  'broker/coordinator': CORE,
  'broker/group': [...CORE, 'broker/coordinator', 'broker/metadata', 'broker/release'],
  'broker/transaction': [...CORE, CONNECTION, 'broker/coordinator', 'broker/metadata'],
  'broker/share-coordinator': [...CORE, 'broker/coordinator'],
  'broker/share': [...CORE, CONNECTION, 'broker/replica'],
  'broker/controller': [...CORE, 'broker/log', 'broker/metadata', 'broker/release'],
  'broker/authorizer': [...CORE, 'broker/metadata', 'broker/release'],
  'broker/telemetry': [...CORE, 'broker/metadata'],
  'broker/api': [
    ...CORE,
    ...BROKER_SERVICES,
    'broker/log/append-result.ts',
    'broker/security',
    'broker/authorizer',
  ],
  'broker/server': [
    ...CORE,
    CONNECTION,
    ...BROKER_SERVICES,
    'broker/log/append-result.ts',
    'broker/api',
    'broker/security',
  ],
  connect: CONNECT,
  'connect/api': ['src/base'],
  'connect/api/plugin-types.ts': ['src/base', 'connect/api', 'src/client/client-ports.ts'],
  // Built-in plugins use only the API that other plugins have.
  'connect/converters': ['src/base', 'connect/api'],
  'connect/transforms': ['src/base', 'connect/api'],
  'connect/built-in': [
    'src/base',
    'src/real/system-timers.ts',
    'connect/api',
    'connect/converters',
  ],
  'connect/rest': [
    ...CONNECT,
    'src/real/basic-login.ts',
    'src/real/http-direct.ts',
    'src/real/http-limits.ts',
    'src/real/http-server.ts',
    'src/real/properties-file.ts',
    'src/real/same-secret.ts',
    'src/real/shared-port.ts',
    'src/real/system-timers.ts',
    'src/real/tls-settings.ts',
  ],
  // The limit on tasks depends on the size of the heap.
  'connect/runtime/running-connector.ts': [
    ...CONNECT,
    'src/real/memory-budget.ts',
    'src/real/memory-budget.browser.ts',
  ],
  'connect/main/config-providers.ts': [...CONNECT, 'src/real/config-providers.ts'],
  'connect/main/plugin-path.ts': [
    ...CONNECT,
    'src/real/runtime-limits.ts',
    'src/real/user-module.ts',
  ],
  'connect/main/thread-plugins.ts': [...CONNECT, 'src/real/user-module.ts'],
  // A thread has to create its own ports.
  'connect/main/task-thread.ts': [...CONNECT, 'src/real'],
  'connect/check': [...CONNECT, 'src/real/connector-files'],
  'connect/testing': [
    ...CONNECT,
    'src/real/loss-warning.ts',
    'src/real/system-timers.ts',
    'src/sim',
  ],
  'platform/registry': [...CORE, 'src/client', 'src/real'],
  'platform/registry/formats': ['src/base'],
  'platform/registry/client': ['src/base', 'src/real', 'platform/registry/formats'],
  'platform/registry/client/mock-registry.ts': [
    'src/base',
    'platform/registry/client',
    'platform/registry/service',
    'platform/registry/store',
  ],
  connectors: [
    'src/base',
    'src/real',
    'src/wire/compression/snappy-block.ts',
    'connect/api',
    'connect/converters',
    'connect/built-in',
    'connect/common',
    'connect/transforms/flatten.ts',
    'platform/registry/client',
    'platform/registry/formats',
  ],
  'connectors/debezium/signals/kafka-channel.ts': [
    'src/base',
    'src/client',
    'connect/api',
    'connectors',
  ],
  'connectors/index.ts': ['connectors', 'connect/api', 'connect/mirror/plugins.ts'],
  'connect/mirror': [...CONNECT, 'src/real'],
  'platform/streams': [...CORE, 'src/client', 'src/real'],
  // A separate entry point, so that `kafkette/streams` needs only the client.
  'platform/streams/registry': [
    'src/base',
    'src/real',
    'platform/streams/api',
    'platform/registry/client',
    'platform/registry/formats',
  ],
  'connectors/testing.ts': ['connectors', 'connect/testing/index.ts'],
  'platform/monitor': [...CORE, 'src/client'],
  'platform/monitor/http': [...CORE, 'src/real', 'platform/monitor'],
  'failures/faults': ['src/base', 'src/ports', 'src/client'],
  'failures/history': CORE,
  'failures/history/records': [
    ...CORE,
    'failures/history',
    'platform/registry/client/wire-format.ts',
    'platform/registry/formats/schema-format.ts',
  ],
  'failures/causes/failed-test': [
    'src/base',
    'src/ports/events.ts',
    'src/client/exception-classes.ts',
    'src/wire/error-codes.ts',
    'src/wire/record-digests.ts',
    'failures/history',
    'failures/causes',
  ],
  'failures/causes': ['src/base', 'src/wire/error-codes.ts', 'failures/history'],
  'dashboard/model': MODEL,
  'dashboard/frames': ['src/base', 'src/ports', 'broker/index.ts', ...FRAMES],
  'fixture/dashboard': DASHBOARD_SERVER,
  'fixture/trace': [...DASHBOARD_SERVER, 'src/sim'],
  'dashboard/app': MODEL,
  'teaching/model': MODEL,
  'teaching/ledger': ['src/base', 'src/ports', 'broker/index.ts', ...FRAMES],
  'teaching/app': [...MODEL, 'dashboard/app', 'teaching/model'],
  'scenarios/simulator': [...SIMULATOR, FAULTS, 'broker/index.ts', 'connect/index.ts'],
  'scenarios/simulator/plan': ['src/base', FAULTS, 'scenarios/simulator/invariants.ts'],
  'scenarios/simulator/history': [],
  'scenarios/simulator/checks': [
    'src/base',
    FAULTS,
    'scenarios/simulator/plan',
    'scenarios/simulator/history',
    'scenarios/simulator/invariants.ts',
  ],
  'scenarios/simulator/state': [
    ...CORE,
    'broker',
    'scenarios/simulator/plan',
    'scenarios/simulator/history',
    'scenarios/simulator/invariants.ts',
  ],
  'scenarios/simulator/workload': [
    ...CORE,
    'src/client',
    'connect/index.ts',
    'scenarios/simulator/plan',
    'scenarios/simulator/history',
    'scenarios/simulator/run',
  ],
  fixture: [
    'src/base',
    'connect/api/errors.ts',
    'connect/check/index.ts',
    'connect/check/jars/plugin-jars.ts',
    'connect/config/config-infos.ts',
    'src/ports',
    'src/real',
    'src/sim',
    'src/client',
    'broker/index.ts',
    'broker/config/config.ts',
    'platform/monitor/index.ts',
    'failures/history',
    'failures/causes',
    FAULTS,
    'platform/registry',
    'connect/mirror',
    'connectors',
    'fixture/launch/process',
    'fixture/launch/apache-kafka',
    ...CONNECT_ENTRIES,
  ],
  'fixture/launch': ['src'],
  'scenarios/chaos': [
    'src',
    ...DASHBOARD,
    FAULTS,
    'scenarios/simulator/plan',
    'scenarios/simulator/shrink/subsets.ts',
    'fixture',
    'fixture/launch',
  ],
  'scenarios/chaos/connect/systems': [
    'src',
    'failures/history',
    'scenarios/chaos',
    'fixture',
    'connectors',
    'platform/registry/formats',
  ],
  // A sink's input is written with the worker's own converters.
  'scenarios/chaos/connect/systems/tables': [
    'src',
    'failures/history',
    'scenarios/chaos',
    'scenarios/chaos/connect/systems',
    'scenarios/chaos/external/sql-sink.ts',
    'fixture',
    'connect/api',
    'connectors',
    'connect/plugins',
    'connect/main',
  ],
  'scenarios/chaos/external/sql-sink.ts': [
    'src',
    'scenarios/chaos',
    'connectors/jdbc',
    'connectors/common',
  ],
  'scenarios/chaos/simulation': [
    'src',
    'broker/index.ts',
    'fixture',
    'fixture/launch',
    ...DASHBOARD,
    FAULTS,
    'scenarios/simulator',
    'scenarios/sandbox',
    'scenarios/chaos',
  ],
  // The sandbox knows nothing about Kafka.
  'scenarios/sandbox': ['src/base', 'src/ports', 'src/real/remove-files.ts', 'src/sim'],
  'scenarios/campaigns': [
    'src',
    FAULTS,
    'scenarios/sandbox',
    'scenarios/simulator',
    'fixture/dashboard/replay',
  ],
  containers: [
    'src',
    'fixture',
    'fixture/launch',
    'platform/registry',
    'connectors',
    ...CONNECT_ENTRIES,
  ],
  'scenarios/catalogue': [
    'src',
    'platform/streams',
    ...DASHBOARD,
    FAULTS,
    'scenarios/simulator',
    'fixture',
    'fixture/launch',
    'scenarios/chaos',
    'scenarios/campaigns',
  ],
  'scenarios/catalogue/real': [
    'src',
    'broker/index.ts',
    ...DASHBOARD,
    FAULTS,
    'scenarios/simulator',
    'fixture',
    'fixture/launch',
  ],
  'teaching/lessons': [
    'teaching/ledger',
    'teaching/model',
    'src',
    'platform/streams',
    'platform/registry/client',
    'platform/registry/formats',
    ...DASHBOARD,
    'fixture',
  ],
  // Only dump-log decodes bytes itself; the other tools use the client.
  cli: [
    'src/base',
    'src/ports',
    'src/real',
    'src/client',
    'fixture',
    'platform/monitor',
    'platform/registry',
    'connect/mirror',
    'platform/streams',
    'connectors',
    'bench',
    'scenarios/chaos',
    'containers',
    'scenarios/catalogue',
    'teaching/lessons',
    'teaching/model',
    'dashboard/model',
    'fixture/dashboard/replay',
    'teaching/playground/page',
    'scenarios/simulator/invariants.ts',
    'connect/check/index.ts',
    ...CONNECT_ENTRIES,
  ],
  'cli/dump-log': ['src/base', 'src/wire', 'cli'],
  examples: [
    'fixture/index.ts',
    'connect/index.ts',
    'connect/plugin-api.ts',
    'connectors/testing.ts',
    'scenarios/chaos/index.ts',
    'platform/streams/index.ts',
  ],
}

/** These learn what a message means only from the facts of failures/history/interpreter. */
const HISTORY_READERS = [
  'failures/causes',
  'failures/history/journal',
  'failures/history/logs',
  'failures/history/messages/conversation.ts',
  'failures/history/messages/failed-requests.ts',
  'failures/history/messages/summary.ts',
  'failures/history/traffic-history.ts',
  'fixture/check',
  'fixture/diagnosis',
  'fixture/watch',
  'dashboard',
  'teaching/ledger',
  'scenarios/chaos',
]
/** A producer, which sends requests of its own. */
const INPUT_PRODUCER = 'scenarios/chaos/input/input-producer.ts'
const WIRE_MESSAGE = /src\/wire\/(messages\/|schema|reader|.*batch)|\b(Request|Response)Of</
const BODY_FIELD = /\bbody(\.\w|: \{)/

/** Schemas and values are mutually recursive. */
const ALLOWED_CYCLE = 'connect/api/data'

/** The folders outside the deterministic core, which alone may import `EDGE_ONLY` modules. */
const EDGES = [
  'src/real',
  'platform/monitor/http',
  'platform/registry',
  'connect/mirror/maker',
  'platform/streams',
  'connectors',
  'fixture',
  'fixture/dashboard',
  'fixture/trace',
  'cli',
  'connect/rest',
  'connect/built-in',
  'connect/main',
  'connect/testing',
  'fixture/launch',
  'scenarios/sandbox',
  'scenarios/chaos',
  'scenarios/campaigns',
  'containers',
  'scenarios/catalogue',
  'teaching/lessons',
  'teaching/playground/page',
  'bench',
  'tools',
  'examples',
  'test',
]
const EDGE_ONLY =
  /^(node:(?!zlib$|events$).*|fastify|prom-client|lmdb|commander|cli-table3|picocolors|kafkajs|vitest|tinybench|fast-check)/
const NODE_IN_CORE: Readonly<Record<string, readonly string[]>> = {
  'broker/config/documentation-file.ts': ['node:module'],
  'src/base/arm-atomics.ts': ['node:fs', 'node:process'],
  'src/base/hashes.ts': ['node:crypto'],
  // Codecs and re2js are loaded on first use.
  'src/base/lazy-package.ts': ['node:module'],
  'src/wire/compression/lz4-block.ts': ['node:fs'],
}

const files = listFiles('*.ts', '*.tsx')
const sources = new Map(files.map((file) => [file, readFileSync(join(ROOT, file), 'utf8')]))
const isGenerated = (text: string): boolean => text.startsWith('// Generated by')
const isTest = (file: string): boolean => file.startsWith('test/')
const imports = [...sources].flatMap(([file, text]) =>
  importsOf(text).map((target) => [file, target] as const),
)
const fileImports = imports.flatMap(([file, target]) =>
  filesOf(file, target).map((each) => [file, each] as const),
)
const layeredImports = fileImports.filter(([file, target]) => !isExempt(file, target))

describe('tidy', () => {
  it('puts every file in a layer', () => {
    const unplaced = files.filter((file) => {
      const layers = INNER_LAYERS[layerOf(file, LAYERS)?.folder ?? ''] ?? LAYERS
      return file.includes('/') && layerOf(file, layers) === null
    })
    expect(unplaced).toEqual([])
  })

  it('imports only from lower top-level folders', () => {
    const wrong = layeredImports.filter(([file, target]) =>
      pointsUpward(file.split('/')[0]!, target.split('/')[0]!, TOP_LEVEL),
    )
    expect(wrong).toEqual([])
  })

  it.each(Object.entries({ component: LAYERS, ...INNER_LAYERS }))(
    'imports only from lower %s layers',
    (_, layers) => {
      const wrong = layeredImports.filter(([file, target]) => pointsUpward(file, target, layers))
      expect(wrong).toEqual([])
    },
  )

  it('imports the dashboard into the composition root only lazily or as types', () => {
    const eager = /^(?:import|export) (?!type )[^'(]*'\.\.\/dashboard\/.*/gm
    expect(sources.get(COMPOSITION_ROOT)!.match(eager)).toBeNull()
  })

  it("follows each folder's import rule", () => {
    const wrong = layeredImports.filter(([file, target]) => {
      const [folder] = Object.keys(MAY_IMPORT)
        .filter((name) => isIn(file, name))
        .sort((a, b) => b.length - a.length)
      if (folder === undefined) return false
      return ![folder, ...MAY_IMPORT[folder]!].some((name) => isIn(target, name))
    })
    expect(wrong).toEqual([])
  })

  it('imports the fixture only through its entry points', () => {
    const wrong = fileImports.filter(
      ([file, target]) =>
        isIn(target, 'fixture') &&
        !FIXTURE_ENTRIES.has(target) &&
        !['fixture', 'dashboard', 'tools', 'test'].some((folder) => isIn(file, folder)),
    )
    expect(wrong).toEqual([])
  })

  it('uses Node modules and I/O libraries only outside the core', () => {
    const wrong = imports.filter(
      ([file, target]) =>
        EDGE_ONLY.test(target) &&
        file.includes('/') &&
        !EDGES.some((edge) => isIn(file, edge)) &&
        NODE_IN_CORE[file]?.includes(target) !== true,
    )
    expect(wrong).toEqual([])
  })

  it('keeps wire messages out of the readers of the history', () => {
    const readsMessages = (text: string): boolean =>
      WIRE_MESSAGE.test(text) || (/\.observe\(|ObservedRequest/.test(text) && BODY_FIELD.test(text))

    const wrong = files
      .filter(
        (file) => file !== INPUT_PRODUCER && HISTORY_READERS.some((each) => isUnder(file, each)),
      )
      .filter((file) => readsMessages(sources.get(file)!))
    expect(wrong).toEqual([])
  })

  it('keeps Node modules and real ports out of the judge', () => {
    const wrong = imports
      .filter(
        ([file]) => isIn(file, 'scenarios/chaos/verdict') || isIn(file, 'scenarios/chaos/history'),
      )
      .filter(
        ([, target]) =>
          isBuiltin(target) || isIn(target, 'src/real') || isIn(target, 'scenarios/chaos/watch'),
      )
    expect(wrong).toEqual([])
  })

  it('imports no Node module at all in the folders that also run in a browser', () => {
    const wrong = imports.filter(
      ([file, target]) =>
        ['scenarios/simulator', FAULTS, ...FRAMES].some((folder) => isIn(file, folder)) &&
        isBuiltin(target),
    )
    expect(wrong).toEqual([])
  })

  it('has no import cycles between files, even through types', () => {
    const targets = Map.groupBy(fileImports, ([file]) => file)
    const finished = new Set<string>()
    const cycles: string[][] = []
    const visit = (file: string, path: string[]) => {
      if (path.includes(file)) cycles.push(path.slice(path.indexOf(file)))
      else if (!finished.has(file)) {
        for (const [, target] of targets.get(file) ?? []) visit(target, [...path, file])
        finished.add(file)
      }
    }
    for (const file of files) visit(file, [])
    expect(cycles.filter((cycle) => !cycle.every((file) => isIn(file, ALLOWED_CYCLE)))).toEqual([])
  })

  it('keeps files short', () => {
    const long = [...sources]
      .filter(([, text]) => !isGenerated(text))
      .map(([file, text]) => ({ file, lines: text.split('\n').length - 1 }))
      .filter(({ file, lines }) => lines > (isTest(file) ? TEST_LIMIT : LIMIT))
    expect(long).toEqual([])
  })

  it('has no banned words', () => {
    const banned = [
      /\b(TODO|FIXME|XXX)\b/,
      /\b(describe|it|test)\.(only|skip|todo)\(/,
      /\benum [A-Z]/,
      /@ts-(ignore|nocheck)/,
    ]
    const found: string[] = []
    for (const [file, text] of sources) {
      if (file === 'test/tidy.test.ts' || isGenerated(text)) continue
      for (const word of banned) {
        const hit = word.exec(text)
        if (hit !== null) found.push(`${file}: ${hit[0]}`)
      }
    }
    expect(found).toEqual([])
  })

  // Both fail on non-ASCII Windows paths in supported Node releases; see src/real/remove-files.ts.
  it('calls rmSync and cpSync only in code that runs on the pinned Node, and in examples', () => {
    const exempt = ['test', 'tools', 'examples', 'bench/bindings.ts', 'bench/suite.ts']
    const callers = files
      .filter((file) => !exempt.some((path) => isIn(file, path)))
      .filter((file) => /\b(rm|cp)Sync\(/.test(sources.get(file)!))
    expect(callers).toEqual([])
  })

  it('gives files descriptive kebab-case names', () => {
    const odd = files.filter((file) => {
      const name = file.split('/').at(-1) ?? ''
      return !/^[a-z0-9]+(?:[-.][a-z0-9]+)*\.tsx?$/.test(name) || /^(utils|types)\.ts$/.test(name)
    })
    expect(odd).toEqual([])
  })

  it('heads every API handler with its four lists', () => {
    const bare = [...sources]
      .filter(([file]) => /^broker\/api\/\d\d-/.test(file))
      .filter(
        ([, text]) =>
          !['Versions:', 'Behaviour:', 'Added:', 'Not done:'].every((word) =>
            text.slice(0, 2000).includes(word),
          ),
      )
      .map(([file]) => file)
    expect(bare).toEqual([])
  })
})

function importsOf(text: string): readonly string[] {
  return [
    ...text.matchAll(
      /(?:^|\n)(?:import|export)\s[^'"\n]*(?:\n[^'"]*?)?from\s+['"]([^'"]+)['"]|import\(\s*['"]([^'"]+)['"]\s*\)/g,
    ),
  ].map((hit) => hit[1] ?? hit[2] ?? '')
}

/** A name in the `imports` of package.json stands for one file per platform. */
function filesOf(importer: string, specifier: string): readonly string[] {
  if (specifier.startsWith('.')) return [posix.join(dirname(importer), specifier)]
  return Object.values(manifest.imports[specifier] ?? {}).map((file) => posix.normalize(file))
}

function isExempt(file: string, target: string): boolean {
  if (file === COMPOSITION_ROOT) return isIn(target, 'dashboard')
  return isIn(target, 'fixture/launch') && LAUNCHER_USERS.some((user) => isIn(file, user))
}

function pointsUpward(file: string, target: string, layers: typeof LAYERS): boolean {
  const from = layerOf(file, layers)
  const to = layerOf(target, layers)
  return from !== null && to !== null && from.folder !== to.folder && to.row >= from.row
}

function isIn(path: string, folder: string): boolean {
  return (
    isUnder(path, folder) &&
    NESTED.every((nested) => isUnder(path, nested) === isUnder(folder, nested))
  )
}

function isUnder(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`)
}

function layerOf(path: string, layers: readonly (readonly string[])[]) {
  for (const [row, folders] of layers.entries()) {
    const folder = folders.find((name) => isIn(path, name))
    if (folder !== undefined) return { row, folder }
  }
  return null
}
