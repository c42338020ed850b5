import MagicString from 'magic-string'
import { realpathSync } from 'node:fs'
import { join, posix } from 'node:path'
import { rolldown, type OutputChunk, type Plugin } from 'rolldown'
import { filterBundlerLog } from './bundler-log.ts'
import { fillIn } from './fill-in.ts'
import { BUNDLED_PACKAGES } from './libraries.ts'
import { DIST, ENTRY_POINTS, isExternal, ROOT, sourcePath } from './manifest.ts'
import { toHookResult, type SourceMapWriter } from './source-maps.ts'

/** Files that are started by name, as a process or a thread. */
const PROGRAMS = [
  'cli/main',
  'src/real/scan-thread',
  'src/real/write-thread',
  'src/real/kerberos/gssapi-process',
  'fixture/brokers/broker-process',
  'fixture/watch/watchdog-thread',
  'cli/compose/server-process',
  'cli/compose/describe-process',
  'containers/network/routes-preload',
  'fixture/test-failures/vitest-setup-file',
  'connect/main/task-thread',
  'connect/main/connector-thread',
  'connectors/snowflake/driver-thread',
  'connectors/jdbc/dialects/sqlite-session-process',
  'scenarios/chaos/external/sqlite-query-process',
  'scenarios/chaos/simulation/search/worker-process',
  'connectors/index',
  'scenarios/catalogue/transactions/transfer/copy-main',
  'bench/load/bare-process',
  'bench/load/generator-process',
  'bench/load/pacer-thread',
  'bench/network/proxy-process',
  'bench/cluster/embedded-startup-process',
]
/**
 * Automatic code splitting would make `import 'kafkette'` load dozens of small chunks, which is
 * slower than a few large ones. Each module goes to the first of these chunks that needs it.
 */
const STARTUP_CHUNKS = [
  { chunk: 'plugins', entry: 'connect/main/connector-thread' },
  { chunk: 'workers', entry: 'connect/main/task-thread' },
  // Otherwise Streams and `connect check` would load the broker for a few shared modules.
  { chunk: 'workers', entry: 'platform/streams/index' },
  { chunk: 'workers', entry: 'cli/commands/connect' },
  { chunk: 'workers', entry: 'cli/connect/run-check' },
  { chunk: 'workers', entry: 'connectors/jdbc/database' },
  { chunk: 'cluster', entry: 'fixture/index' },
]
/** Loaded when a test first uses its cluster, and by most commands. */
const CLIENT_CHUNK = { chunk: 'clients', entry: 'src/client/index' }
/** Only the modules in platform/streams/, so that no command loads it for a module that they share. */
const STREAMS_CHUNK = { chunk: 'streams', entry: 'platform/streams/index' }
/**
 * Connect workers and plugin threads load these. Split automatically, they need hundreds of import
 * resolutions per thread, which take seconds with a loader such as Yarn Plug'n'Play's.
 */
const CONNECT_CHUNKS = [
  { chunk: 'connect-api', entry: 'connect/plugin-api' },
  { chunk: 'connect-api', entry: 'connect/main/connector-thread' },
  { chunk: 'connectors', entry: 'connectors/index' },
  { chunk: 'connect-runtime', entry: 'connect/main/task-thread' },
  { chunk: 'connect-worker', entry: 'fixture/connect/inline-worker' },
]
/** The fixture's modules import the broker, and a thread's entry point runs when it is loaded. */
const NOT_IN_CONNECT_CHUNKS = /^fixture\/|^connect\/main\/(connector|task)-thread\.ts$/
/** Connect's imports from src/ and platform/registry/, so that no other feature loads Connect for them. */
const UTILITIES_CHUNK = { chunk: 'utilities' }
/**
 * Split automatically, the command line and the record code of the bundled connectors would be over
 * a hundred files. Each of these chunks has the imports of its `entries` that match `modules`.
 */
const FEATURE_CHUNKS = [
  {
    chunk: 'command-line',
    entries: /^cli\/program\.ts$/,
    modules: /^cli\/|node_modules\/commander\//,
  },
  {
    chunk: 'connector-records',
    entries: /^connectors\/.*-preview\.ts$/,
    modules: /^(connect|connectors)\//,
  },
]
/** Their other imports, so that no other feature loads those chunks. */
const FEATURE_UTILITIES_CHUNK = { chunk: 'feature-utilities' }
/** Every HTTP server loads it, and so does every cluster that a binding starts. */
const FASTIFY_CHUNK = { chunk: 'http-framework', entry: 'node_modules/fastify/fastify.js' }
const CACHE_LOADER = 'src/real/code-cache'
/** These run before any cached chunk is loaded, so they cannot be part of one. */
const BOOTSTRAP_CHUNKS = [
  { chunk: 'node-version', entry: 'src/real/node-version' },
  { chunk: 'code-cache', entry: CACHE_LOADER },
]
export const CACHED_CHUNKS: ReadonlySet<string> = new Set([
  'plugins',
  'workers',
  'cluster',
  'cluster-client',
  CLIENT_CHUNK.chunk,
  STREAMS_CHUNK.chunk,
  FASTIFY_CHUNK.chunk,
  UTILITIES_CHUNK.chunk,
  'connector-records',
  ...CONNECT_CHUNKS.map(({ chunk }) => chunk),
])
/** Every cluster loads these, so their optional code is moved into separate scripts. */
export const SPLIT_CHUNKS: ReadonlySet<string> = new Set([
  ...STARTUP_CHUNKS.map(({ chunk }) => chunk),
  'cluster-client',
  CLIENT_CHUNK.chunk,
  UTILITIES_CHUNK.chunk,
])
const MODULE_URL = 'import.meta.url'
const DIST_URL = 'KAFKETTE_DIST_URL'

/** Bundles the sources, and the devDependencies that they import, into ES modules for `dist`. */
export async function bundleSources(
  plugins: readonly Plugin[] = [],
  maps?: SourceMapWriter,
): Promise<readonly OutputChunk[]> {
  const entries = [...ENTRY_POINTS.map(({ path }) => path), ...PROGRAMS, CACHE_LOADER]
  const chunkByModule = new Map<string, string>()
  const bundle = await rolldown({
    input: Object.fromEntries(entries.map((name) => [name, `${name}.ts`])),
    cwd: ROOT,
    platform: 'node',
    transform: { target: 'node22.18' },
    external: isExternal,
    onLog: filterBundlerLog,
    plugins: [
      assignChunks(chunkByModule),
      listBundledPackages(),
      omitHtmlConverter(),
      preserveModuleUrls(),
      ...plugins,
    ],
  })
  const { output } = await bundle.generate({
    ...maps?.outputOptions,
    dir: DIST,
    format: 'esm',
    comments: false,
    codeSplitting: {
      groups: [
        ...BOOTSTRAP_CHUNKS,
        ...STARTUP_CHUNKS,
        UTILITIES_CHUNK,
        CLIENT_CHUNK,
        ...CONNECT_CHUNKS,
        STREAMS_CHUNK,
        FASTIFY_CHUNK,
        FEATURE_UTILITIES_CHUNK,
        ...FEATURE_CHUNKS,
      ].map(({ chunk }, index, all) => ({
        name: chunk,
        priority: all.length - index,
        test: (id) => chunkByModule.get(id) === chunk,
      })),
    },
    chunkFileNames: 'chunks/[name]-[hash].js',
  })
  await bundle.close()

  return output.filter((file) => file.type === 'chunk')
}

function assignChunks(chunkByModule: Map<string, string>): Plugin {
  const assign = (chunk: string, ids: Iterable<string>): void => {
    for (const id of ids) if (!chunkByModule.has(id)) chunkByModule.set(id, chunk)
  }
  return {
    name: 'assign-chunks',
    buildEnd() {
      const staticImports = (entry: string): ReadonlySet<string> => {
        const ids = new Set([join(ROOT, `${entry}.ts`)])
        for (const id of ids) {
          for (const next of this.getModuleInfo(id)?.importedIds ?? []) ids.add(next)
        }
        return ids
      }
      for (const { chunk, entry } of BOOTSTRAP_CHUNKS) assign(chunk, staticImports(entry))
      const atStartup = staticImports('fixture/index')
      for (const { chunk, entry } of STARTUP_CHUNKS) {
        assign(
          chunk,
          [...staticImports(entry)].filter((id) => atStartup.has(id)),
        )
      }
      assign(CLIENT_CHUNK.chunk, staticImports(CLIENT_CHUNK.entry))
      assign(FASTIFY_CHUNK.chunk, [realpathSync(join(ROOT, FASTIFY_CHUNK.entry))])
      // A chunk also takes the unassigned imports of its modules, so assign all of them.
      for (const { chunk, entry } of CONNECT_CHUNKS) {
        for (const id of staticImports(entry)) {
          const path = sourcePath(id)
          if (path.startsWith('src/client/')) assign(CLIENT_CHUNK.chunk, [id])
          else if (/^(src|platform\/registry)\//.test(path)) assign(UTILITIES_CHUNK.chunk, [id])
          else if (!NOT_IN_CONNECT_CHUNKS.test(path)) assign(chunk, [id])
        }
      }
      for (const id of staticImports(STREAMS_CHUNK.entry)) {
        const { chunk } = sourcePath(id).startsWith('platform/streams/')
          ? STREAMS_CHUNK
          : CLIENT_CHUNK
        assign(chunk, [id])
      }

      const paths = [...this.getModuleIds()].map(sourcePath)
      for (const { chunk, entries, modules } of FEATURE_CHUNKS) {
        const ids = paths
          .filter((path) => entries.test(path))
          .flatMap((path) => [...staticImports(path.replace(/\.ts$/, ''))])
        assign(
          chunk,
          ids.filter((id) => modules.test(sourcePath(id))),
        )
        assign(FEATURE_UTILITIES_CHUNK.chunk, ids)
      }
    },
  }
}

/** just-bash imports a DOM implementation for one command, which init scripts cannot call. */
function omitHtmlConverter(): Plugin {
  return {
    name: 'omit-html-converter',
    load: {
      filter: { id: /node_modules[\\/]turndown[\\/]/ },
      handler: () => 'export default null',
    },
  }
}

/** Points `lazyPackage` at `dist/libraries`. */
function listBundledPackages(): Plugin {
  return fillIn(
    /lazy-package\.ts$/,
    'BUNDLED',
    () => `const BUNDLED = ${JSON.stringify(BUNDLED_PACKAGES)}`,
  )
}

/** Gives our modules the `import.meta.url` they would have in `dist` without bundling. */
function preserveModuleUrls(): Plugin {
  return {
    name: 'preserve-module-urls',
    transform: {
      filter: { code: MODULE_URL },
      handler(code, id) {
        const path = sourcePath(id)
        if (path.includes('node_modules/')) return null

        const url = `new URL(${JSON.stringify(path.replace(/\.ts$/, '.js'))}, ${DIST_URL}).href`
        return toHookResult(new MagicString(code).replaceAll(MODULE_URL, url))
      },
    },
    renderChunk: {
      filter: { code: DIST_URL },
      handler(code, { fileName }, { sourcemap }) {
        const up = posix.relative(posix.dirname(fileName), '.')
        const dist = `new URL(${JSON.stringify(`${up}/`)}, ${MODULE_URL})`
        return toHookResult(new MagicString(code).replaceAll(DIST_URL, dist), sourcemap !== false)
      },
    },
  }
}
