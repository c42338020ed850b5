// Checks the import rules of docs/architecture.md, and the size and naming of every source file.
import { existsSync, readFileSync } from 'node:fs'
import { execFileSync } from 'node:child_process'
import { isBuiltin } from 'node:module'
import { dirname, join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { manifest } from '../tools/build/manifest.ts'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
const LIMIT = 600
const TEST_LIMIT = 800

/** The top-level folders. Each imports only from itself and from earlier rows. */
const LAYERS = [
  ['src'],
  ['broker', 'connect', 'registry', 'monitor'],
  ['mirror', 'streams'],
  ['connectors'],
  ['observer'],
  ['simulator', 'launch/process'],
  ['launch/apache-kafka'],
  ['launch'],
  ['fixture'],
  ['dashboard'],
  ['chaos', 'campaigns', 'compose'],
  ['scenarios', 'lessons', 'bench'],
  ['playground'],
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
  ['connectors'],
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
  ['cluster'],
  ['control', 'mirror'],
  ['dashboard', 'metrics'],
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
const FIXTURE_ENTRIES = new Set(['fixture/index.ts', 'fixture/internal.ts'])
const SIMULATOR = [...CORE, 'src/client', 'src/sim', 'observer', 'simulator']

/** Further limits on a folder's or file's external imports. The longest matching key applies. */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  'src/base': [],
  'src/ports': ['src/base'],
  'src/wire': ['src/base'],
  'src/real': ['src/base', 'src/ports'],
  'src/sim': ['src/base', 'src/ports'],
  'src/client': CORE,
  broker: [...CORE, 'src/client'],
  'broker/config/config.ts': [
    'src/base',
    'broker/config/config-keys.ts',
    'broker/config/setting-checks.ts',
  ],
  'broker/config/config-keys.ts': ['src/base/config-def.ts'],
  'broker/log': CORE,
  'broker/metadata': ['src/base', 'src/wire'],
  'broker/replica': [
    ...CORE,
    CONNECTION,
    'src/client/consumer/fetch-session.ts',
    'broker/log',
    'broker/metadata',
    'broker/quota/sampled-rate.ts',
  ],
  'broker/quota': [...CORE, 'broker/metadata'],
  'broker/coordinator': CORE,
  'broker/group': [...CORE, 'broker/coordinator', 'broker/metadata'],
  'broker/transaction': [...CORE, CONNECTION, 'broker/coordinator', 'broker/metadata'],
  'broker/share-coordinator': [...CORE, 'broker/coordinator'],
  'broker/share': [...CORE, CONNECTION, 'broker/replica'],
  'broker/controller': [...CORE, 'broker/log', 'broker/metadata'],
  'broker/authorizer': [...CORE, 'broker/metadata'],
  'broker/telemetry': [...CORE, 'broker/metadata'],
  'broker/api': [
    ...CORE,
    ...BROKER_SERVICES,
    'broker/log/append-result.ts',
    'broker/security',
    'broker/authorizer',
  ],
  'broker/server': [...CORE, CONNECTION, ...BROKER_SERVICES, 'broker/api', 'broker/security'],
  connect: CONNECT,
  'connect/api': ['src/base'],
  'connect/api/plugin-types.ts': ['src/base', 'connect/api', 'src/client/client-ports.ts'],
  // Built-in plugins use only the API that other plugins have.
  'connect/converters': ['src/base', 'connect/api'],
  'connect/transforms': ['src/base', 'connect/api'],
  'connect/connectors': [
    'src/base',
    'src/real/system-timers.ts',
    'connect/api',
    'connect/converters',
  ],
  'connect/rest': [
    ...CONNECT,
    'src/real/basic-login.ts',
    'src/real/http-limits.ts',
    'src/real/http-server.ts',
    'src/real/properties-file.ts',
    'src/real/same-secret.ts',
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
  'connect/main/plugin-path.ts': [...CONNECT, 'src/real/user-module.ts'],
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
  registry: [...CORE, 'src/client', 'src/real'],
  'registry/formats': ['src/base'],
  'registry/client': ['src/base', 'src/real', 'registry/formats'],
  'registry/client/mock-registry.ts': [
    'src/base',
    'registry/client',
    'registry/service',
    'registry/store',
  ],
  connectors: [
    'src/base',
    'src/real',
    'connect/api',
    'connect/converters',
    'connect/connectors',
    'connect/transforms/flatten.ts',
    'registry/client',
    'registry/formats',
  ],
  'connectors/debezium/signals/kafka-channel.ts': [
    'src/base',
    'src/client',
    'connect/api',
    'connectors',
  ],
  'connectors/index.ts': ['connectors', 'connect/api', 'mirror/plugins.ts'],
  mirror: [...CONNECT, 'src/real'],
  streams: [...CORE, 'src/client', 'src/real'],
  // A separate entry point, so that `kafkette/streams` needs only the client.
  'streams/registry': [
    'src/base',
    'src/real',
    'streams/api',
    'registry/client',
    'registry/formats',
  ],
  'connectors/testing.ts': ['connectors', 'connect/testing/index.ts'],
  monitor: [...CORE, 'src/client'],
  'monitor/http': [...CORE, 'src/real', 'monitor'],
  observer: ['src/base', 'src/ports', 'broker/index.ts'],
  'observer/messages': [...CORE, 'observer'],
  'observer/model': [],
  simulator: [...SIMULATOR, 'broker/index.ts', 'connect/index.ts'],
  'simulator/plan': ['src/base', 'simulator/invariants.ts'],
  'simulator/history': [],
  'simulator/checks': [
    'src/base',
    'simulator/plan',
    'simulator/history',
    'simulator/invariants.ts',
  ],
  'simulator/state': [
    ...CORE,
    'broker',
    'simulator/plan',
    'simulator/history',
    'simulator/invariants.ts',
  ],
  'simulator/workload': [
    ...CORE,
    'src/client',
    'connect/index.ts',
    'simulator/plan',
    'simulator/history',
    'simulator/run',
  ],
  fixture: [
    'src/base',
    'src/ports',
    'src/real',
    'src/sim',
    'src/client',
    'broker/index.ts',
    'broker/config/config.ts',
    'monitor/index.ts',
    'observer',
    'registry',
    'mirror',
    'connectors',
    'launch/process',
    'launch/apache-kafka',
    ...CONNECT_ENTRIES,
  ],
  // The browser shares only these files with the server.
  dashboard: ['observer/model'],
  launch: ['src'],
  chaos: ['src', 'observer', 'simulator/plan', 'simulator/shrink/subsets.ts', 'fixture', 'launch'],
  'chaos/connect/systems': ['src', 'chaos', 'fixture', 'connectors', 'registry/formats'],
  'chaos/external/sql-sink.ts': ['src', 'chaos', 'connectors/jdbc', 'connectors/common'],
  campaigns: ['src', 'simulator', 'fixture'],
  compose: ['src', 'fixture', 'launch', 'registry', 'connectors', ...CONNECT_ENTRIES],
  scenarios: ['src', 'streams', 'observer', 'simulator', 'fixture', 'launch', 'chaos', 'campaigns'],
  'scenarios/real': ['src', 'broker/index.ts', 'observer', 'simulator', 'fixture', 'launch'],
  lessons: ['src', 'streams', 'registry/client', 'registry/formats', 'observer', 'fixture'],
  // Only dump-log decodes bytes itself; the other tools use the client.
  cli: [
    'src/base',
    'src/ports',
    'src/real',
    'src/client',
    'fixture',
    'monitor',
    'registry',
    'mirror',
    'streams',
    'connectors',
    'bench',
    'chaos',
    'compose',
    'scenarios',
    'lessons',
    'observer/model',
    'playground/page',
    'simulator/invariants.ts',
    'connect/check/index.ts',
    ...CONNECT_ENTRIES,
  ],
  'cli/dump-log': ['src/base', 'src/wire', 'cli'],
  examples: [
    'fixture/index.ts',
    'connect/index.ts',
    'connect/plugin-api.ts',
    'connectors/testing.ts',
    'chaos/index.ts',
    'streams/index.ts',
  ],
}

/** Schemas and values are mutually recursive. */
const ALLOWED_CYCLE = 'connect/api/data'

/** The folders outside the deterministic core, which alone may import `EDGE_ONLY` modules. */
const EDGES = [
  'src/real',
  'monitor/http',
  'registry',
  'mirror/maker',
  'streams',
  'connectors',
  'fixture',
  'cli',
  'connect/rest',
  'connect/connectors',
  'connect/main',
  'connect/testing',
  'launch',
  'chaos',
  'campaigns',
  'compose',
  'scenarios',
  'lessons',
  'playground/page',
  'bench',
  'tools',
  'examples',
  'test',
]
const EDGE_ONLY =
  /^(node:(?!zlib$|events$).*|fastify|prom-client|lmdb|commander|cli-table3|picocolors|kafkajs|vitest|tinybench|fast-check)/
const NODE_IN_CORE: Readonly<Record<string, readonly string[]>> = {
  'broker/config/documentation-file.ts': ['node:module'],
  'src/base/hashes.ts': ['node:crypto'],
  // Codecs and re2js are loaded on first use.
  'src/base/lazy-package.ts': ['node:module'],
}

const files = execFileSync(
  'git',
  ['ls-files', '--cached', '--others', '--exclude-standard', '*.ts', '*.tsx'],
  { cwd: ROOT, encoding: 'utf8' },
)
  .split('\n')
  .filter((file) => file !== '' && existsSync(join(ROOT, file)))
const sources = new Map(files.map((file) => [file, readFileSync(join(ROOT, file), 'utf8')]))
const isGenerated = (text: string): boolean => text.startsWith('// Generated by')
const isTest = (file: string): boolean => file.startsWith('test/')
const imports = [...sources].flatMap(([file, text]) =>
  importsOf(text).map((target) => [file, target] as const),
)
const fileImports = imports.flatMap(([file, target]) =>
  filesOf(file, target).map((each) => [file, each] as const),
)

describe('tidy', () => {
  it('puts every file in a layer', () => {
    const unplaced = files.filter(
      (file) =>
        file.includes('/') && layerOf(file, INNER_LAYERS[file.split('/')[0]!] ?? LAYERS) === null,
    )
    expect(unplaced).toEqual([])
  })

  it.each(Object.entries({ 'top-level': LAYERS, ...INNER_LAYERS }))(
    'imports only from lower %s layers',
    (_, layers) => {
      const wrong = fileImports.filter(([file, target]) => {
        const [from, to] = [layerOf(file, layers), layerOf(target, layers)]
        return from !== null && to !== null && from.folder !== to.folder && to.row >= from.row
      })
      expect(wrong).toEqual([])
    },
  )

  it("follows each folder's import rule", () => {
    const wrong = fileImports.filter(([file, target]) => {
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
        !['fixture', 'tools', 'test'].some((folder) => isIn(file, folder)),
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

  it('imports no Node module at all in the folders that also run in a browser', () => {
    const wrong = imports.filter(
      ([file, target]) => (isIn(file, 'simulator') || isIn(file, 'observer')) && isBuiltin(target),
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

function isIn(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`)
}

function layerOf(path: string, layers: readonly (readonly string[])[]) {
  for (const [row, folders] of layers.entries()) {
    const folder = folders.find((name) => isIn(path, name))
    if (folder !== undefined) return { row, folder }
  }
  return null
}
