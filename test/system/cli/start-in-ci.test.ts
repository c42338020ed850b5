// `kafkette start` in the background: --detach, stop, status, --ready-file and --json.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { findGroupMembers } from '../../../src/real/linux-processes.ts'
import { signalProcess } from '../../../src/real/process-tree.ts'
import { skipWithout } from '../../support/platform.ts'
import { MAIN } from '../../support/process/cli-process.ts'

/** A project directory and a cache of its own, in which `sh` runs a script that has `kafkette`. */
function project() {
  skipWithout('POSIX tools')

  const cwd = temporaryDirectory()
  const env = { ...process.env, XDG_CACHE_HOME: cwd, NO_COLOR: '1', NODE: process.execPath, MAIN }
  const sh = (script: string) =>
    new LaunchedProcess(['sh', '-c', `kafkette() { "$NODE" "$MAIN" "$@"; }; ${script}`], {
      name: 'sh',
      cwd,
      env,
    }).exited
  const pids: number[] = []
  const ready = (json: string) => {
    const fields = JSON.parse(json) as { pids: [number]; controlUrl: string }
    pids.push(...fields.pids)
    return fields
  }
  onTestFinished(() => {
    for (const { pid } of findGroupMembers(pids)) signalProcess(pid, 'SIGKILL')
    removeDirectory(cwd)
  })
  return { cwd, sh, ready }
}

const get = async (url: string): Promise<unknown> => (await fetch(url)).json()

describe('kafkette start --detach', () => {
  it('returns when the cluster is ready, which status shows and stop ends', async () => {
    const { cwd, sh, ready } = project()
    const flags = '-p 0 --control-port 0 --topic orders:3 --ready-file ready.json'
    const started = await sh(`KAFKA_NO_SUCH=1 kafkette start --detach --json ${flags}`)
    const { pids, controlUrl } = ready(started.stdout)
    expect(started).toMatchObject({ code: 0, stderr: expect.stringContaining('KAFKA_NO_SUCH') })
    expect(readFileSync(join(cwd, 'ready.json'), 'utf8')).toBe(started.stdout)
    expect(await get(`${controlUrl}/topics`)).toEqual(['orders'])

    mkdirSync(join(cwd, 'service'))
    const json = await sh('cd service && kafkette status --json')
    const env = await sh('kafkette status --env')
    const second = await sh('kafkette start --detach -p 0')
    const other = await sh('kafkette status --name other')
    expect(json).toMatchObject({ code: 0, stdout: started.stdout })
    expect(env.stdout).toContain(`\nKAFKETTE_CONTROL_URL=${controlUrl}\n`)
    expect(second).toMatchObject({ code: 1, stderr: expect.stringContaining('already running') })
    expect(other).toMatchObject({ code: 1, stderr: expect.stringContaining('no detached cluster') })

    expect(await sh('kafkette stop')).toMatchObject({ code: 0, stdout: 'stopped\n', stderr: '' })
    await expect(get(controlUrl)).rejects.toThrow('fetch failed')
    await expect.poll(() => findGroupMembers(pids)).toEqual([])
    expect(existsSync(join(cwd, 'ready.json'))).toBe(false)
    expect(await sh('kafkette stop && ! kafkette status')).toMatchObject({ code: 0, stdout: '' })
  })

  it('reports a cluster that was killed, once', async () => {
    skipWithout('/proc')

    const { sh, ready } = project()
    const { pids } = ready((await sh('kafkette start --detach --name a --json -p 0')).stdout)
    process.kill(pids[0], 'SIGKILL')
    await expect.poll(() => findGroupMembers(pids)).toEqual([])
    const { stdout, stderr } = await sh(
      'for command in status stop stop; do kafkette $command --name a; echo $?; done',
    )
    expect(stdout).toBe('1\n1\n0\n')
    expect(stderr.match(/did not shut down cleanly/g)).toHaveLength(2)
  })

  it('kills a cluster that does not stop in time', async () => {
    const { sh, ready } = project()
    const { pids } = ready((await sh('kafkette start --detach --json -p 0')).stdout)
    process.kill(pids[0], 'SIGSTOP')
    const { code, stderr } = await sh('kafkette stop --timeout 100ms')
    expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringContaining('was killed') })
    await expect.poll(() => findGroupMembers(pids)).toEqual([])
  })

  it.each([
    ['--detach -p 0 --topic orders:1:2', 'cannot have 2 replicas on 1 brokers'],
    ['--detach --set-file /dev/stdin', '--detach cannot read /dev/stdin'],
    ['--detach -- true', '--detach cannot be used with a command'],
    ['--ready-file missing/ready.json', 'cannot write --ready-file'],
  ])('fails with the reason for %s', async (flags, message) => {
    const { code, stdout, stderr } = await project().sh(`kafkette start ${flags}`)
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
    expect(stderr).toContain(message)
  })
})

it('keeps running as a background job, and replaces the ready file of an earlier run', async () => {
  skipWithout('/proc')

  const { cwd, sh, ready } = project()
  const [file, output] = [join(cwd, 'ready.json'), join(cwd, 'out')]
  writeFileSync(file, 'stale')
  await sh('"$NODE" "$MAIN" start -p 0 --control-port 0 --json --ready-file ready.json >out 2>&1 &')
  await expect.poll(() => readFileSync(output, 'utf8')).toMatch(/\}\n$/)
  const { pids, controlUrl } = ready(readFileSync(file, 'utf8'))
  expect(await get(`${controlUrl}/topics`)).toEqual([])
  process.kill(pids[0], 'SIGTERM')
  await expect.poll(() => findGroupMembers(pids)).toEqual([])
  expect(existsSync(file)).toBe(false)
})

it('stops the background jobs of a command that has exited', async () => {
  skipWithout('/proc')

  const { code, stdout } = await project().sh(
    `kafkette start -- sh -c 'sleep 600 >/dev/null 2>&1 & echo $!; exit 3'`,
  )
  const left = findGroupMembers([Number(stdout)])
  for (const { pid } of left) signalProcess(pid, 'SIGKILL')
  expect({ code, stdout, left }).toEqual({
    code: 3,
    stdout: expect.stringMatching(/^\d+/),
    left: [],
  })
})
