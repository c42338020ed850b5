// The commands that both the writer of a sample and its test run. `main` selects the release.
import { spawnSync } from 'node:child_process'
import { cpSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { RunReport, ScenarioReport } from '../../scenarios/chaos/index.ts'
import { ROOT } from '../../tools/build/manifest.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import { kraftService } from '../support/compose/project-folder.ts'
import { CliProcess } from '../support/process/cli-process.ts'

const SIMULATION_TIMEOUT_MS = 240_000

/** Runs `kafkette compose` with the data directory `platform/compose`, on a new port each time. */
export async function withCompose(main: string, action: (address: string) => Promise<void>) {
  const port = await findFreePort()
  const kafka = kraftService(port, { KAFKA_LOG_RETENTION_MS: -1 })
  writeFileSync('compose.yaml', JSON.stringify({ services: { kafka } }))

  const flags = ['--file', resolve('compose.yaml'), '--data-dir', resolve('platform/compose')]
  await using compose = new CliProcess(main, ['compose', '--json', ...flags])
  await compose.text(/bootstrapServers/)
  await action(`localhost:${port}`)
  await compose.stop()
}

/** Runs `kafkette chaos --simulate` on `billing.mts` in the working directory. */
export function simulateBilling(main: string, flags: readonly string[]): RunReport {
  cpSync(join(ROOT, 'node_modules/kafkajs'), 'node_modules/kafkajs', { recursive: true })

  const command = ['chaos', '--simulate', '--json', '--seed', '1', '--input', 'orders']
  const sink = ['--sink-sql', 'SELECT id FROM ledger', '--database', 'sqlite:billing.db']
  const { stdout, stderr, error } = spawnSync(
    process.execPath,
    [main, ...command, ...sink, ...flags, '--', 'node', 'billing.mts'],
    { encoding: 'utf8', timeout: SIMULATION_TIMEOUT_MS },
  )
  if (!stdout) throw new Error(`The simulation printed no report: ${stderr}`, { cause: error })

  return (JSON.parse(stdout) as ScenarioReport).runs[0]!
}
