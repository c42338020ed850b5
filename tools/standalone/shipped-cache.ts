import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SHIPPED_CACHE, WRITTEN_CACHES } from '../../src/real/code-cache.ts'

/** The builder's own settings must not reach the cluster or change V8's flags. */
const SETTING = /^(NODE_|KAFKA_|KAFKETTE_|CLUSTER_ID$)/

/**
 * Runs the build, and keeps the V8 code cache that it writes. Only a build for this machine gets
 * one: V8 does not promise that another platform can use or will reject the data.
 */
export function addShippedCache(node: string, packageRoot: string): void {
  const scratch = mkdtempSync(join(tmpdir(), 'kafkette-standalone-'))
  const env = Object.fromEntries(Object.entries(process.env).filter(([key]) => !SETTING.test(key)))
  const start = (options: object, ...command: string[]): void => {
    const config = join(scratch, 'cluster.json')
    writeFileSync(config, JSON.stringify(options))
    const main = join(packageRoot, 'dist/cli/main.js')
    const flags = ['--config', config, '--port', '0', '--control-port', '0']
    execFileSync(node, [main, 'start', ...flags, '--', node, ...command], {
      env,
      stdio: 'pipe',
      encoding: 'utf8',
    })
  }
  try {
    // A script gets its cache from the first run that loads it, and each run loads other features.
    const test = join(import.meta.dirname, 'typical-test.ts')
    start({ brokers: 3, storage: 'memory' }, test)
    start({ brokers: 3, isolation: 'process' }, test)
    start({}, '--version')
    start({ isolation: 'process' }, '--version')
  } finally {
    rmSync(scratch, { recursive: true })
  }
  const written = join(packageRoot, WRITTEN_CACHES)
  const [runtime, ...others] = readdirSync(written)
  if (runtime === undefined || others.length > 0) throw new Error(`Expected 1 cache in ${written}`)

  // The command ran brokers too, so broker processes can share its files, which replace theirs.
  for (const profile of ['brokers', 'commands']) {
    cpSync(join(written, runtime, profile), join(packageRoot, SHIPPED_CACHE), { recursive: true })
  }
  rmSync(join(written, '..'), { recursive: true })
}
