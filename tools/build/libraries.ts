// `lazyPackage` loads libraries synchronously, so they cannot be chunks of the ES module bundle.
// Each is bundled as CommonJS into `dist/libraries`, at the path that it has in node_modules.
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { build, type OutputChunk } from 'rolldown'
import { filterBundlerLog } from './bundler-log.ts'
import { removeIndentation } from './indentation.ts'
import { DIST, isExternal, manifest, ROOT, writeOutput } from './manifest.ts'
import { mapEdits, type SourceMapWriter } from './source-maps.ts'

const LIBRARIES = join(DIST, 'libraries')
const LAZY_PACKAGE_CALL = /\blazyPackage(?:\$\d+)?\("([^"]+)"\)/g

/** Files in node_modules that we or a library read at run time. */
const DATA_FILES = [
  'ajv/dist/refs/json-schema-{draft-06.json,draft-07.json,2019-09/**/*.json,2020-12/**/*.json}',
  'ajv-draft-04/dist/refs/json-schema-draft-04.json',
  'protobufjs/google/protobuf/{api,descriptor,source_context,type}.proto',
  'protobufjs/google/LICENSE',
  'jq-wasm/dist/build/jq.wasm',
  '@foxglove/wasm-lz4/dist/wasm-lz4.wasm',
  'fs-native-extensions/prebuilds/{darwin,linux,win32}-*/*.node',
]
/** Files that a package exports under another path. */
const EXPORTED_PATHS: Readonly<Record<string, string>> = {
  'jq-wasm/dist/build/jq.wasm': 'jq-wasm/jq.wasm',
}
/** These find their native addon by the name in the package.json beside their code. */
const ADDON_PACKAGES = ['fs-native-extensions', 'lmdb']

/** Development dependencies are bundled, unless they are also peers. */
export const BUNDLED_PACKAGES: readonly string[] = Object.keys(manifest.devDependencies).filter(
  (name) => !isExternal(name),
)

/** Bundles the libraries that the chunks load lazily. Returns the bundled modules and files. */
export async function writeLibraries(
  chunks: readonly OutputChunk[],
  maps?: SourceMapWriter,
): Promise<readonly string[]> {
  const specifiers = chunks
    .flatMap(({ code }) => [...code.matchAll(LAZY_PACKAGE_CALL)].map((match) => match[1]!))
    .filter((specifier) => !isExternal(specifier))
  const { resolve } = createRequire(import.meta.url)
  const { output } = await build({
    input: Object.fromEntries(specifiers.map((name) => [entryName(name), resolve(name)])),
    cwd: ROOT,
    platform: 'node',
    // Only in a browser does the LZ4 library import its WebAssembly file.
    external: (id) => isExternal(id) || id.endsWith('.wasm'),
    onLog: filterBundlerLog,
    write: false,
    // Libraries written in sloppy mode must stay in it.
    output: {
      ...maps?.outputOptions,
      dir: LIBRARIES,
      format: 'cjs',
      strict: false,
      comments: false,
    },
  })

  const libraries = output.filter((file) => file.type === 'chunk')
  for (const library of libraries) {
    const text = removeIndentation(library.fileName, library.code)
    writeOutput(join(LIBRARIES, library.fileName), text.toString())
    maps?.write(`libraries/${library.fileName}`, library, [mapEdits(text)])
  }

  writeFileSync(join(LIBRARIES, 'package.json'), '{ "type": "commonjs" }\n')
  for (const name of ADDON_PACKAGES) {
    const text = readFileSync(join(ROOT, 'node_modules', name, 'package.json'), 'utf8')
    const identity = JSON.stringify(JSON.parse(text), ['name', 'version'])
    writeFileSync(join(LIBRARIES, name, 'package.json'), `${identity}\n`)
  }
  const files = globSync(DATA_FILES, { cwd: join(ROOT, 'node_modules') }).map((file) => {
    const source = join(ROOT, 'node_modules', file)
    cpSync(source, join(LIBRARIES, EXPORTED_PATHS[file] ?? file))
    return source
  })
  return [...libraries.flatMap(({ moduleIds }) => moduleIds), ...files]
}

function entryName(specifier: string): string {
  return BUNDLED_PACKAGES.includes(specifier)
    ? `${specifier}/index`
    : specifier.replace(/\.js$/, '')
}
