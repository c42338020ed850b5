import { join } from 'node:path'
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
  piped: 'NODE_ENV=x node main.js 2>&1 | pino-pretty',
  moved: 'cd dist && node main.js',
  nest: 'NODE_ENV=x nest start',
}

function endingWith(path: string): unknown {
  return expect.stringContaining(join(path))
}

const IN_API = { cwd: endingWith('apps/api'), entry: endingWith('apps/api/a.js') }

function parse(command: string, env = {}): unknown {
  const projects = {
    api: { sourceRoot: 'apps/api/src', compilerOptions: { tsConfigPath: 'apps/api/app.json' } },
    graph: { compilerOptions: { plugins: ['@nestjs/graphql'] } },
  }
  const files = {
    'package.json': JSON.stringify({ scripts }),
    '.env': 'A=file\nB=file',
    'nest-cli.json': JSON.stringify({ entryFile: 'boot', projects }),
    'tsconfig.build.json': '{}',
    'apps/api/app.json': '{}',
    'apps/api/package.json': JSON.stringify({ name: '@shop/api', scripts: { start: 'node a.js' } }),
  }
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
    ['pnpm start -s', { args: ['c && d', 'first', '-s'] }],
    ['pnpm run serve -- a', { args: ['c && d', '--', 'a'] }],
    ['yarn -s serve -- a', { args: ['c && d', 'a'] }],
    ['pnpm exec tsx main.ts', { typeScript: 'tsx' }],
    ['pnpm --filter api start', IN_API],
    ['pnpm --filter=./apps/api run start', IN_API],
    ['pnpm -C apps/api start', IN_API],
    ['npm start -w @shop/api', IN_API],
    ['yarn workspace @shop/api start', IN_API],
    ['npm run nest', { entry: endingWith('src/boot'), env: { NODE_ENV: 'x' } }],
    ['yarn nest', { typeScript: 'ts-node', tsconfig: endingWith('tsconfig.build.json') }],
    [
      'npx nest start api --env-file .env -- a',
      {
        entry: endingWith('apps/api/src/boot'),
        tsconfig: endingWith('app.json'),
        env: { A: 'file' },
        args: ['a'],
      },
    ],
    [
      'node --experimental-loader=@opentelemetry/instrumentation/hook.mjs main.js',
      { loaders: ['@opentelemetry/instrumentation/hook.mjs'] },
    ],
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
    ['npm run both', `run "npx -c 'tsc'" once, and then use the command "node main.js"`],
    ['pnpm built', 'run "pnpm run prebuilt" once, and then use the command "node main.js"'],
    ['yarn piped', 'In this directory, use the command "NODE_ENV=x node main.js",'],
    ['npm run moved', 'Build the service first'],
    ['pnpm -r start', 'the pnpm flag -r'],
    ['pnpm --filter absent start', 'Name one of @shop/api'],
    ['nest start --watch', 'Use "nest start"'],
    ['nest start graph', 'Run "npx nest build" once'],
    ['nest start absent', 'no project "absent"'],
    ['npm run variable', 'one simple command'],
    ['npm run built', 'would also run "prebuilt"'],
    ['npm run loop', 'runs itself'],
    ['npm run absent', 'no npm script "absent"'],
  ])('rejects %s', (command, message) => {
    expect(() => parse(command)).toThrow(ConfigError)
    expect(() => parse(command)).toThrow(message)
  })
})
