import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { getPriority, tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { parseDocument } from 'yaml'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { ROOT } from '../../../tools/build/manifest.ts'
import { listNames, listSteps, type Pipeline, type Step } from '../../../tools/ci/pipeline.ts'
import { PIPELINE } from '../../../tools/ci/steps.ts'

const RUN = join(ROOT, '.ci/run')
const RUNNER = new URL('../../../tools/ci/run-pipeline.ts', import.meta.url).href
const WAIT_FOREVER = 'tail -f /dev/null'

function createDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-ci-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

/** Starts a complete run of `steps` in an empty directory. */
function startRun(...steps: readonly Omit<Step, 'needs'>[]) {
  const pipeline: Pipeline = {
    setup: [],
    default: { setupLanes: [], steps: steps.map((step) => ({ ...step, needs: [] })) },
    additional: { setupLanes: [], steps: [] },
  }
  const program = `import { runPipeline } from '${RUNNER}'
    process.exitCode = await runPipeline(${JSON.stringify(pipeline)}, [])`

  const cwd = createDirectory()
  const run = new LaunchedProcess([process.execPath, '--input-type=module', '-e', program], { cwd })
  onTestFinished(() => run.stop())

  const read = (file: string) => readFileSync(join(cwd, file), 'utf8').trim()
  return { run, read }
}

/** A zombie has no command line. */
function isRunning(pid: string): boolean {
  return spawnSync('cat', [`/proc/${pid}/cmdline`]).stdout.length > 0
}

describe.runIf(process.platform === 'linux')('.ci/run, which needs Linux,', () => {
  it('ends with the output of the last step, and removes only its own leftovers', async () => {
    await using bystander = new LaunchedProcess(['tail', '-f', '/dev/null'])
    const leaveProcess = `trap '' TERM; setsid ${WAIT_FOREVER} & echo $! >pid`
    const { run, read } = startRun(
      { name: 'test', sharing: 'last', command: 'echo "4 passed, 0 failed, 1 skipped"' },
      { name: 'server', sharing: 'paired', command: `echo listening >&2; ${leaveProcess}` },
      { name: 'suite', sharing: 'timed', command: 'echo "$CI_RUN_DIRECTORY" >directory' },
      { name: 'sim', sharing: 'background', command: 'nice >niceness' },
    )

    const { code, stdout } = await run.exited

    expect(code).toBe(0)
    expect(stdout).toMatch(/== server: passed in \d+ s\nlistening\n/)
    expect(stdout).toMatch(/\n== test: passed in \d+ s\n4 passed, 0 failed, 1 skipped\n$/)
    expect(Number(read('niceness'))).toBe(Math.min(getPriority() + 10, 19))
    expect(existsSync(read('directory'))).toBe(false)
    expect([read('pid'), String(bystander.pid)].map(isRunning)).toEqual([false, true])
  })

  it('fails a step at its first failing command, and stops the other lane', async () => {
    const { run } = startRun(
      { name: 'slow', sharing: 'paired', command: WAIT_FOREVER },
      { name: 'check', sharing: 'paired', command: 'echo wrong; false | cat; echo unreached' },
    )

    const { code, stdout } = await run.exited

    expect(code).toBe(1)
    expect(stdout).toMatch(/\n== check: FAILED\nwrong\n\nFailed steps: check\n$/)
  })

  it.each(['INT', 'TERM', 'HUP'])('stops the running step on SIG%s', async (signal) => {
    const interrupt = `kill -${signal} "$(cut -d ' ' -f 4 /proc/$PPID/stat)"`
    // Without its variables, the process can be found only through its group.
    const command = `env -i ${WAIT_FOREVER} & echo $! >pid; echo waiting; ${interrupt}; wait`
    const { run, read } = startRun({ name: 'slow', sharing: 'timed', command })

    const { code, stdout } = await run.exited

    expect(code).toBe(130)
    expect(stdout).toMatch(/\n== slow: INTERRUPTED\nwaiting\n$/)
    expect(isRunning(read('pid'))).toBe(false)
  })

  it('has a job in the hosted workflow for each step of both lists', () => {
    const output = join(createDirectory(), 'output')
    const options = { cwd: ROOT, env: { ...process.env, GITHUB_OUTPUT: output } }
    const workflow = parseDocument(readFileSync(join(ROOT, '.github/workflows/ci.yml'), 'utf8'))
    const script = workflow.getIn(['jobs', 'plan', 'steps', 2, 'run']) as string

    execFileSync('bash', ['-eo', 'pipefail', '-c', script], options)

    const names = JSON.parse(readFileSync(output, 'utf8').replace(/^steps=/, ''))
    expect(names).toEqual(listNames(listSteps(PIPELINE)))
  })

  it('lists the steps, also after a misspelt step', () => {
    const usage = execFileSync(RUN, ['--list'], { encoding: 'utf8' })
    const { status, stderr } = spawnSync(RUN, ['pack'], { encoding: 'utf8' })

    expect(usage).toMatch(/^Default steps: check docs .*\nAdditional steps: catalogue:rest /m)
    expect([status, stderr]).toEqual([2, `Unknown step "pack".\n${usage}`])
  })
})
