// A setup file that breaks the test TRIAL_VICTIM at one of its calls of `k`. The seed chooses the call,
// whether it throws or outlasts the test's timeout, and whether it leaves a second service running.
import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, beforeEach } from 'vitest'
import { startServiceOn } from './test/fixtures.mjs'

const seed = Number(process.env.TRIAL_SEED)
// A seed's remainder chooses the test, so its second round gets other choices.
const choice = seed + Math.floor(seed / 50)
const timesOut = choice % 2 === 1
const method = Math.floor(choice / 2) % 2 === 0 ? 'produce' : 'read'
const leavesService = Math.floor(choice / 4) % 2 === 0

let restore = null

beforeEach(({ k, task }) => {
  if (task.name !== process.env.TRIAL_VICTIM) return

  const prototype = Object.getPrototypeOf(k)
  const original = prototype[method]
  restore = () => {
    prototype[method] = original
    restore = null
  }

  prototype[method] = async function (...args) {
    restore()
    const result = await original.apply(this, args)
    // A second service would take the transactional ID of the one that this file shares.
    if (leavesService && !task.file.name.includes('pricing')) await startServiceOn(k, () => {})
    if (!timesOut) throw new Error('The trial fails this test')

    // The test continues during the next one.
    await sleep(task.timeout + 50)
    return result
  }
})

afterEach(() => {
  if (restore === null) return

  restore()
  throw new Error(`The trial fails this test, which never called ${method}`)
})
