import { spawnSync } from 'node:child_process'
import { Command } from 'commander'
import { describe, expect, it } from 'vitest'
import { commandWords, completionScript, SHELLS } from '../../../../cli/completion/shell-scripts.ts'
import { dumpLogTool } from '../../../../cli/commands/dump-log.ts'
import { storageCommand } from '../../../../cli/commands/storage.ts'
import { toolCommand } from '../../../../cli/kafka-tool.ts'
import { skipWithout } from '../../../support/platform.ts'

const words = commandWords(
  new Command('kafkette')
    .enablePositionalOptions()
    .addCommand(toolCommand(dumpLogTool))
    .addCommand(storageCommand()),
)

const STORAGE_WORDS = [
  '--help',
  'feature-dependencies',
  'format',
  'info',
  'random-uuid',
  'version-mapping',
]

describe('shell completion', () => {
  it('knows commands, their commands and all options', () => {
    expect(words.get('')).toEqual(['--help', '--version', 'dump-log', 'storage'])
    expect(words.get('storage')).toEqual(STORAGE_WORDS)
    expect(words.get('storage format')).toContain('--initial-controllers')
    expect(words.get('dump-log')).toContain('--cluster-metadata-decoder')
  })

  it.each(SHELLS)('names every word in the script for %s', (shell) => {
    const script = completionScript(shell, words)
    for (const word of [...words.values()].flat()) expect(script).toContain(word.replace('--', ''))
  })

  it.each([
    [['kafkette', 'st'], 'storage'],
    [['kafkette', 'storage', ''], STORAGE_WORDS.join(' ')],
    [['kafkette', 'storage', 'format', '--ini'], '--initial-controllers'],
    [['kafkette', 'dump-log', '--files', 'x', '--off'], '--offsets-decoder'],
    [['kafkette', 'nosuch', ''], ''],
  ])('completes %o in bash', (line, found) => {
    skipWithout('POSIX tools')

    const sendRequest = `COMP_WORDS=(${line.map((word) => `'${word}'`).join(' ')})
COMP_CWORD=$(( \${#COMP_WORDS[@]} - 1 )); _kafkette; echo "\${COMPREPLY[*]}"`
    const { stdout, stderr } = spawnSync(
      'bash',
      ['-c', `${completionScript('bash', words)}\n${sendRequest}`],
      {
        encoding: 'utf8',
      },
    )
    expect([stdout, stderr]).toEqual([`${found}\n`, ''])
  })
})
