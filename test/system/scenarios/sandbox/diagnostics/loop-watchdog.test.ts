import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { describe, expect, it } from 'vitest'

const MODULE = new URL(
  '../../../../../scenarios/sandbox/diagnostics/loop-watchdog.ts',
  import.meta.url,
)

async function run(service: string) {
  const script = `
    globalThis.watchdog = (await import('${MODULE.href}')).startLoopWatchdog({
      limitMs: 300,
      program: { locate: (file, line) => (file === 'service.js' ? { file, line } : null) },
      onLoop(site) {
        process.getBuiltinModule('fs').writeSync(1, 'loop at ' + site?.line)
        process.kill(process.pid, 'SIGKILL')
      },
    })
    process.getBuiltinModule('vm').runInThisContext(${JSON.stringify(service)}, 'service.js')`
  const { stdout, stderr } = await promisify(execFile)(
    process.execPath,
    ['--input-type=module', '--eval', script],
    { timeout: 50_000 },
  ).catch((error: { stdout: string; stderr: string }) => error)
  // Node prints this line when a process kills itself during the interrupt.
  return stdout + stderr.replace('Waiting for the debugger to disconnect...\n', '')
}

describe('the loop watchdog', () => {
  it.each([
    'for (;;);',
    '(async () => { for (;;) await null })()',
    '(function again() { process.nextTick(again) })()',
    "/(a+)+$/.test('a'.repeat(99) + 'b')",
  ])('names the line of %s', async (loop) => {
    expect(await run(`Error.stackTraceLimit = 0;\n${loop}`)).toBe('loop at 2')
  })

  it('ignores work with beats and a stopped thread, and lets the process exit', async () => {
    const service = `
      const start = process.cpuUsage()
      while (process.cpuUsage(start).user < 400_000) watchdog.beat()
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 800)
      process.on('exit', () => console.log('done'))`
    expect(await run(service)).toBe('done\n')
  })
})
