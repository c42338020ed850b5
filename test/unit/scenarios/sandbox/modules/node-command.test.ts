import { describe, expect, it } from 'vitest'
import { parseNodeCommand } from '../../../../../scenarios/sandbox/modules/node-command.ts'
import { ConfigError } from '../../../../../src/base/errors.ts'
import { ModuleProject } from '../../../../support/sandbox/module-project.ts'

const scripts = {
  start: 'npm run serve -- first',
  serve: `cross-env MODE="a b" node main.js 'c && d'`,
  both: 'tsc && node main.js',
  variable: 'node main.js "$PORT"',
  prebuilt: 'tsc',
  built: 'node main.js',
  loop: 'npm run loop',
}

function parse(command: string, env = {}): unknown {
  const files = { 'package.json': JSON.stringify({ scripts }), '.env': 'A=file\nB=file' }
  return parseNodeCommand(command.split(' '), new ModuleProject(files).directory, env)
}

describe('parseNodeCommand', () => {
  it.each([
    ['node -r a main.js -r b', { requires: ['a'], execArgv: ['-r', 'a'], args: ['-r', 'b'] }],
    ['node --inspect-brk=9230 main.js', { inspectFlags: ['--inspect-brk=9230'] }],
    ['node --max_old_space_size=99 main.js', { ignoredFlags: ['--max_old_space_size=99'] }],
    ['A=given node --env-file .env main.js', { env: { A: 'given', B: 'file' } }],
    ['node --import tsx main.ts', { typeScript: 'tsx', imports: [] }],
    [
      'node -r ts-node/register -r tsconfig-paths/register a',
      { typeScript: 'ts-node', requires: [] },
    ],
    ['npm start -- last', { args: ['c && d', 'first', 'last'], env: { MODE: 'a b' } }],
  ])('accepts %s', (command, expected) => {
    expect(parse(command)).toMatchObject(expected)
  })

  it('applies NODE_OPTIONS before the flags of the command', () => {
    expect(parse('node -r b main.js', { NODE_OPTIONS: '-r "./a a.js"' })).toMatchObject({
      requires: ['./a a.js', 'b'],
    })
  })

  it.each([
    ['python main.py', 'Build the service first'],
    ['node', 'requires a script'],
    ['node -r', 'requires a value'],
    ['node --watch main.js', 'the node flag --watch'],
    ['node --loader ./hooks.js main.js', '--loader=./hooks.js'],
    ['NODE_OPTIONS=--permission node main.js', 'the NODE_OPTIONS flag --permission'],
    ['node --env-file=absent main.js', 'does not exist'],
    ['ts-node -P absent.json main.ts', 'absent.json does not exist'],
    ['tsx watch main.ts', '"tsx watch"'],
    ['npm run both', 'one simple command'],
    ['npm run variable', 'one simple command'],
    ['npm run built', 'would also run "prebuilt"'],
    ['npm run loop', 'runs itself'],
    ['npm run absent', 'no npm script "absent"'],
  ])('rejects %s', (command, message) => {
    expect(() => parse(command)).toThrow(ConfigError)
    expect(() => parse(command)).toThrow(message)
  })
})
