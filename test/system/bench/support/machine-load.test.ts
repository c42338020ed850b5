import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { withMachineLoad } from '../../../../bench/support/machine-load.ts'
import { skipWithout } from '../../../support/platform.ts'

const WORK_MS = 300
const WORK = `const start = process.cpuUsage(); while (process.cpuUsage(start).user < ${WORK_MS * 1000});`
const MODULE = new URL('../../../../bench/support/machine-load.ts', import.meta.url).href

const work = () => promisify(execFile)(process.execPath, ['-e', WORK])

it('counts another process that starts and exits during the measurement', async () => {
  skipWithout('/proc')

  const observer = spawn(process.execPath, [
    '--input-type=module',
    '-e',
    `const { withMachineLoad } = await import('${MODULE}')
    const { machineLoad } = await withMachineLoad(() => {
      console.log('started')
      return new Promise((resolve) => process.stdin.on('end', resolve).resume())
    })
    console.log(machineLoad.otherMs)`,
  ])
  onTestFinished(() => void observer.kill())
  await once(observer.stdout, 'data')
  await work()
  observer.stdin.end()

  const [otherMs] = await once(observer.stdout, 'data')
  expect(Number(otherMs)).toBeGreaterThanOrEqual(0.9 * WORK_MS)
})

it('gives no time of other processes if they do some of the measured work', async () => {
  skipWithout('/proc')

  const { machineLoad } = await withMachineLoad(work, { usesOtherProcesses: true })
  expect(machineLoad!.otherMs).toBeNull()
  expect(machineLoad!.totalMs).toBeGreaterThan(0)
})
