import { readFileSync, writeFileSync } from 'node:fs'
import { join, posix, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown, type Plugin } from 'rolldown'
import { bundledLicenses } from './bundled-licenses.ts'
import { splitModule } from './kept-parts.ts'
import { readyCodecs } from './ready-codecs.ts'

// Puts the sources together into a few files in dist, under the names that package.json gives: Node takes several times as long to
// load them one by one. So do packages without native code, which are devDependencies therefore. Run by `npm run build`, beside the
// declarations that tsc writes.

const ROOT = fileURLToPath(new URL('..', import.meta.url))
const DIST = join(ROOT, 'dist')
/** Started as a process or a thread, by the file name. */
const STARTED = [
  'src/fixture/brokers/broker-process',
  'connect/main/task-thread',
  'connect/main/connector-thread',
]
/** Imported by what `splitModule` makes, and so in a file that imports none of them. */
const LOADER = 'src/real/kept-code'
const KEEPER = 'kept-code'
/**
 * Modules that several entries need would each come to lie in a file of their own, and thirty small ones cost every test a quarter more than a
 * few. So what `import 'kafkette'` loads is put together by who else needs it: plugins, threads of Connect workers, nobody.
 */
const STARTS = [
  { chunk: 'plugins', entry: 'connect/main/connector-thread' },
  { chunk: 'workers', entry: 'connect/main/task-thread' },
  { chunk: 'cluster', entry: 'src/index' },
]
/** The client is loaded when a test first uses its cluster, and by most commands. */
const CLIENT = { chunk: 'clients', entry: 'src/client/index' }
/** Large, and needed by each test: their compiled code is kept. */
const KEPT = new Set(['workers', 'cluster', CLIENT.chunk])
const HERE = 'import.meta.url'
const DIST_URL = 'KAFKETTE_DIST_URL'

interface Manifest {
  readonly dependencies: Readonly<Record<string, string>>
  readonly peerDependencies: Readonly<Record<string, string>>
  readonly bin: Readonly<Record<string, string>>
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>
}

const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as Manifest
const installed = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })
const chunkOf = new Map<string, string>()
const bundle = await rolldown({
  input: Object.fromEntries(
    [...publicEntries(), ...STARTED, LOADER].map((name) => [name, `${name}.ts`]),
  ),
  cwd: ROOT,
  platform: 'node',
  external: (id) =>
    id.startsWith('node:') || installed.some((name) => `${id}/`.startsWith(`${name}/`)),
  plugins: [putTogether(), await withCodecs(), keepPlaces(), keepOneByte()],
})
const { output } = await bundle.write({
  dir: DIST,
  format: 'esm',
  sourcemap: true,
  // Names and lines of the sources are enough for a trace.
  sourcemapExcludeSources: true,
  comments: false,
  codeSplitting: {
    groups: [KEEPER, ...STARTS.map(({ chunk }) => chunk), CLIENT.chunk].map(
      (chunk, index, all) => ({
        name: chunk,
        priority: all.length - index,
        test: (id) => chunkOf.get(id) === chunk,
      }),
    ),
  },
  chunkFileNames: 'chunks/[name]-[hash].js',
})
await bundle.close()
const chunks = output.filter((each) => each.type === 'chunk')
for (const { name, fileName } of chunks) if (KEPT.has(name)) splitModule(DIST, fileName)
const modules = chunks.flatMap(({ moduleIds }) => moduleIds)
writeFileSync(join(DIST, 'LICENSES-OF-OTHERS.txt'), bundledLicenses(modules))
process.stdout.write(`bundle: ${chunks.length} files of ${modules.length} modules\n`)

function publicEntries(): readonly string[] {
  const { bin, exports } = manifest
  const files = Object.values(exports).map((entry) =>
    typeof entry === 'string' ? entry : entry.default,
  )
  return [...files, ...Object.values(bin)]
    .map((file) => /^\.\/dist\/(.+)\.js$/.exec(file)?.[1])
    .filter((name) => name !== undefined)
}

/** Finds out which modules belong together. */
function putTogether(): Plugin {
  return {
    name: 'put-together',
    buildEnd() {
      const loadedBy = (entry: string): ReadonlySet<string> => {
        const ids = new Set([join(ROOT, `${entry}.ts`)])
        // A set is walked to its end, which moves on meanwhile.
        for (const id of ids)
          for (const next of this.getModuleInfo(id)?.importedIds ?? []) ids.add(next)
        return ids
      }
      const ofCluster = loadedBy('src/index')
      for (const { chunk, entry } of STARTS) {
        for (const id of loadedBy(entry)) {
          if (ofCluster.has(id) && !chunkOf.has(id)) chunkOf.set(id, chunk)
        }
      }
      for (const id of loadedBy(CLIENT.entry)) {
        if (!chunkOf.has(id)) chunkOf.set(id, CLIENT.chunk)
      }
      chunkOf.set(join(ROOT, `${LOADER}.ts`), KEEPER)
    },
  }
}

/** Messages of every cluster come with their code, see tools/ready-codecs.ts. */
async function withCodecs(): Promise<Plugin> {
  const ready = await readyCodecs()
  return {
    name: 'with-codecs',
    transform(code, id) {
      if (!id.endsWith('/src/wire/schema.ts')) return null
      const none = 'codecs: []'
      if (!code.includes(none)) throw new Error(`${id}: where are the codecs?`)
      const runtime = "import { RUNTIME as runtime } from './schema-compiler.ts'"
      return {
        code: `${runtime}\n${code.replace(none, 'codecs: readyCodecs(table.name)')}\n${ready}`,
        map: null,
      }
    },
  }
}

/** A module that looks for a file beside itself finds it where it would be without the bundle. */
function keepPlaces(): Plugin {
  return {
    name: 'keep-places',
    transform(code, id) {
      if (!code.includes(HERE)) return null
      const place = relative(ROOT, id).replace(/\.ts$/, '.js')
      const there = `new URL(${JSON.stringify(place)}, ${DIST_URL}).href`
      return { code: code.replaceAll(HERE, there), map: null }
    },
    renderChunk(code, { fileName }) {
      if (!code.includes(DIST_URL)) return null
      const up = posix.relative(posix.dirname(fileName), '.')
      const dist = `new URL(${JSON.stringify(`${up}/`)}, ${HERE})`
      return { code: code.replaceAll(DIST_URL, dist), map: null }
    },
  }
}

/** Node keeps the text of a module; one character beyond Latin-1, and it takes twice the memory. */
function keepOneByte(): Plugin {
  return {
    name: 'keep-one-byte',
    generateBundle(_, files) {
      for (const file of Object.values(files)) {
        if (file.type === 'chunk') file.code = file.code.replaceAll(/[\u0100-\uffff]/g, escaped)
      }
    },
  }
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}
