import { describe, expect, it } from 'vitest'
import { createProgram } from '../../../../cli/program.ts'

async function run(line: string) {
  const args = line.split(' ').filter((word) => word !== '')
  const program = await createProgram(args[0])
  const result = { out: '', err: '', exitCode: -1 }
  for (const command of [program, ...program.commands]) {
    command.configureOutput({
      writeOut: (text) => void (result.out += text),
      writeErr: (text) => void (result.err += text),
    })
  }

  await program.parseAsync(args, { from: 'user' }).catch((error) => {
    result.exitCode = error.exitCode
  })
  return result
}

const flagsIn = (text: string) => text.match(/--\w[\w-]*/g) ?? []

describe.each(['', 'start', 'chaos'])('kafkette %s --help', (name) => {
  it('fits a terminal of 80 columns and 24 rows, and points to the complete help', async () => {
    const { out, exitCode } = await run(`${name} --help`)
    const lines = out.split('\n')

    expect(exitCode).toBe(0)
    expect(lines.length).toBeLessThanOrEqual(24)
    expect(lines.filter((line) => line.length > 80)).toEqual([])
    expect(out).toContain('--help-all')
    expect((await run(`help ${name}`)).out).toBe(out)
  })

  it('has examples whose options the commands accept', async () => {
    const { out } = await run(`${name} --help`)
    const examples = out.match(/(?<= {2}kafkette ).*/g)!
    expect(examples.length).toBeGreaterThan(1)

    for (const example of examples) {
      const [first, ...words] = example.split(' ')
      const parent = (await createProgram(first)).commands.find((each) => each.name() === first)!
      const command = parent.commands.find((each) => each.name() === words[0]) ?? parent
      expect(command.parseOptions(words).unknown).toEqual([])
    }
  })
})

it.each(['start', 'chaos'])('lists some options of %s, and all with --help-all', async (name) => {
  const [command] = (await createProgram(name)).commands
  const flags = command!.options.filter(({ hidden }) => !hidden).map(({ long }) => long)
  const brief = await run(`${name} --help`)
  const complete = await run(`${name} --help-all`)

  expect(flags).toEqual(expect.arrayContaining(flagsIn(brief.out)))
  expect(flagsIn(complete.out)).toEqual(expect.arrayContaining(flags))
  expect(complete.exitCode).toBe(0)
})

it('names every command, and describes each with --help-all', async () => {
  const { commands } = await createProgram()
  const brief = await run('--help')
  const complete = await run('--help-all')

  const [, own, tools] = /Commands:(.*)Kafka's tools:(.*?)\n\n/s.exec(brief.out)!
  const listed = `${own},${tools}`.split(',').map((name) => name.trim())
  expect(listed.sort()).toEqual(commands.map((command) => command.name()).sort())

  for (const command of commands) {
    expect(complete.out.replaceAll(/\s+/g, ' ')).toContain(command.description())
  }
})

it('prints the brief help as an error when no command is given', async () => {
  const { out } = await run('--help')
  expect(await run('')).toEqual({ out: '', err: out, exitCode: 1 })
})
