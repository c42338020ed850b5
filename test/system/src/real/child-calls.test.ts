import { spawnSync } from 'node:child_process'
import { expect, it } from 'vitest'

const MODULE_URL = new URL('../../../../src/real/child-calls.ts', import.meta.url).href
const PROXY_URL = new URL('../../../../bench/network/proxy-process.ts', import.meta.url).href

// Node looks for ended children at any SIGCHLD. Here one is already queued, as if for another child,
// so the exit is reported before the event loop has polled the IPC channel.
const PARENT = `
  import { readdirSync, readFileSync } from 'node:fs'
  import { ChildCalls } from '${MODULE_URL}'

  const killer = new AbortController()
  const child = new ChildCalls('proxy-process.ts', '${PROXY_URL}', killer.signal)
  await child.call('listen', 1)

  const isZombie = () =>
    readFileSync('/proc/' + child.pid + '/stat', 'utf8').includes(') Z ') &&
    readdirSync('/proc/' + child.pid + '/task').length === 1
  const hold = setInterval(() => undefined, 1000)
  process.once('SIGUSR2', () => {
    clearInterval(hold)
    killer.abort()
    while (!isZombie());
  })
  process.kill(process.pid, 'SIGUSR2')
  process.kill(process.pid, 'SIGCHLD')

  console.log(await child.ended)`

it.runIf(process.platform === 'linux')(
  'keeps the parent alive until it has seen the end of a killed child',
  () => {
    const args = ['--input-type=module', '--eval', PARENT]
    const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' })

    expect({ status, stdout }).toEqual({ status: 0, stdout: 'SIGKILL\n' })
  },
)
