// Builds Confluent's client against conda-forge's librdkafka, because its install script would
// download a binary from GitHub.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { installNpmPackages } from './npm-packages.ts'

const LIBRDKAFKA = 'librdkafka=2.14.1'

/** Builds the client for the Node release in `nodeDirectory`, once, and returns its directory. */
export async function buildConfluentClient(nodeDirectory: string): Promise<string> {
  const prefix = await installNpmPackages(join(import.meta.dirname, '../package/confluent-client'))
  const client = join(prefix, 'node_modules/@confluentinc/kafka-javascript')
  const library = join(prefix, 'librdkafka')
  const version = execFileSync(join(nodeDirectory, 'node'), ['--version'], { encoding: 'utf8' })
  const marker = join(client, `built-for-${version.trim()}`)
  if (existsSync(marker)) return client

  // The `node` package has only a link to the binary. Its headers are in the platform's package.
  const nested = join(nodeDirectory, `../node_modules/node-${process.platform}-${process.arch}`)
  const release = existsSync(nested) ? nested : join(nodeDirectory, '..')

  // npm may have set `npm_config_nodedir`, which takes precedence over the flag of node-gyp.
  const script = `
    # Two test files may need the client at once.
    exec 9>'${prefix}/build.lock'
    flock 9
    [ ! -e '${marker}' ] || exit 0
    micromamba create --yes --quiet --prefix '${library}' --channel conda-forge ${LIBRDKAFKA}
    rm -f built-for-*
    export BUILD_LIBRDKAFKA=0 CXXFLAGS='-O0 -I${library}/include/librdkafka'
    export LDFLAGS='-L${library}/lib -Wl,-rpath,${library}/lib'
    npm_config_nodedir='${release}' '${prefix}/node_modules/.bin/node-gyp' rebuild --jobs 2
    touch '${marker}'`
  const env = { ...process.env, PATH: nodeDirectory + delimiter + process.env['PATH'] }
  await using build = new LaunchedProcess(['bash', '-e', '-c', script], { cwd: client, env })
  await build.succeeded()
  return client
}
