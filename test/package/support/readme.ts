// Runs the README's commands in a new project, and checks what the README says about them.
import { expect } from 'vitest'
import { README, writeFiles } from './guide.ts'
import type { UserProject } from './user-project.ts'

/** Runs one command line, and returns its output. Rejects on any other exit code. */
type Shell = (command: string, expectedCode: number) => Promise<string>

const COMMANDS = README.scripts.join('').trim().split('\n')
const FIXTURE_COMMAND_COUNT = COMMANDS.indexOf('npm install kafkajs')

export async function expectFixtureExample(project: UserProject, shell: Shell) {
  writeFiles(README, project)
  const output = await runAll(COMMANDS.slice(0, FIXTURE_COMMAND_COUNT), shell)

  expect(output).toMatch(/ pass 1$/m)
  expect(output).toMatch(/^127\.0\.0\.1:\d+(,127\.0\.0\.1:\d+){2}$/m)
}

/** The project must have installed the package. */
export async function expectOtherExamples(project: UserProject, shell: Shell) {
  project.copy('examples/simulation')
  const output = await runAll(COMMANDS.slice(FIXTURE_COMMAND_COUNT), shell)

  const report = README.blocks.find(({ text }) => text.includes('was lost'))!.text
  const fault = report.split('...')[1]!.trim().replaceAll(/\s+/g, ' ')
  expect(output).toContain('was lost: it is not in the SQL sink')
  expect(output).toContain(fault)

  expect(output).toMatch(/MB\/s[^]*lz4/)
  expect(project.read('kafka.html')).toMatch(/^<!doctype html>/i)
}

async function runAll(commands: readonly string[], shell: Shell) {
  let output = ''
  for (const command of commands) {
    const findsBug = command.includes('kafkette chaos')
    output += await shell(command, findsBug ? 1 : 0)
  }
  return output
}
