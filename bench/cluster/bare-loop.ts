import { statSync } from 'node:fs'
import { join } from 'node:path'
import { HOST } from '../../fixture/launch/process/properties.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import type { BareCalls } from '../load/bare-process.ts'
import { ChildProgram } from '../load/child-program.ts'
import { batchValues, encodeBatch } from '../load/payload.ts'
import { produceRequest } from '../load/raw-producer.ts'
import type { BenchRun } from '../report/report.ts'
import { cpuMs, residentMib } from '../support/process-figures.ts'
import { limitedLinks, type LoadCase } from './load-case.ts'
import { measure, payloadOf, produceJob, toRun, type LoadRunOptions } from './load-run.ts'
import { newTopicName } from './target.ts'

/** The bare loop serves only the plain raw producer, and is a limit only for a saturated broker. */
export function hasBareLoop(settings: LoadCase): boolean {
  const { workload, client, rate } = settings
  return (
    workload === 'produce' &&
    client === 'raw' &&
    rate === null &&
    !settings.idempotent &&
    !settings.tls &&
    settings.partitionsPerRequest === 1 &&
    settings.consumers === 0 &&
    limitedLinks(settings).length === 0
  )
}

/** Controls the process that only writes Produce requests to files. */
export class BareLoop extends ChildProgram<BareCalls> {
  readonly name = 'bare loop'

  constructor(signal: AbortSignal) {
    super('../load/bare-process', import.meta.url, signal)
  }

  cpuMs(): number {
    return cpuMs(this.pid!)
  }

  residentMib(): number {
    return residentMib(this.pid!)
  }

  /** The loop has no background work. */
  untilQuiet(): Promise<void> {
    return Promise.resolve()
  }

  /** Runs one case on new files, checks their sizes and deletes them. */
  async runLoad(options: Omit<LoadRunOptions, 'target'>): Promise<BenchRun> {
    const { partitions, acks, compression, keys } = options.settings
    const values = batchValues(payloadOf(options.settings))
    const batch = encodeBatch(values, compression, keys)
    const [directory, topic] = [temporaryDirectory(), newTopicName()]
    try {
      const served = { partitions, recordsPerBatch: values.length, responds: acks !== '0' }
      const port = await this.call('serve', { ...served, directory, topic })
      const leader = { host: HOST, port, partitions: [...Array(partitions).keys()] }
      const job = produceJob(options, { name: topic, leaders: [leader] }, batch.length)
      const measurement = await measure({ ...options, target: this }, job)
      await this.call('serve', null)
      const frameBytes = produceRequest(topic, acks, batch).length
      measurement.sentBatches!.forEach((batches, partition) => {
        const { size } = statSync(join(directory, String(partition)))
        if (size === batches * frameBytes) return
        const problem = `expected ${batches * frameBytes} bytes in partition ${partition}`
        throw new KafketteError('VERIFICATION', `the bare loop failed: ${problem}, found ${size}`)
      })
      return toRun(measurement, job)
    } finally {
      removeDirectory(directory)
    }
  }
}
