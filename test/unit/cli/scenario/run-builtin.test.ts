import { expect, it, onTestFinished, vi } from 'vitest'
import { runBuiltin } from '../../../../cli/scenario/run-builtin.ts'

it('warns of the flags that --negative-controls does not use', async () => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => stderr.mockRestore())
  const flags = { negativeControls: true, out: 'unused', seeds: '3..5', verbose: true }

  // This scenario has no negative controls, so nothing runs.
  await expect(runBuiltin('metadata-lag', flags)).rejects.toThrow('has no negative controls')

  expect(stderr.mock.calls.map(([text]) => text)).toEqual([
    expect.stringContaining('--out has no effect with --negative-controls'),
    expect.stringContaining('--verbose has no effect with --negative-controls'),
    expect.stringContaining('--seeds acts as --seed 3'),
  ])
})
