import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'
import { ServerFolder } from '../../support/process/server-files.ts'

const SINK = 'name=sink\nconnector.class=FileStreamSink\ntopics=orders\n'

it('prints findings and a sample record, writes JUnit XML, and exits with 1', async () => {
  using folder = new ServerFolder()
  const [file, worker, junit] = ['sink.properties', 'worker.properties', 'junit.xml'].map((name) =>
    join(folder.path, name),
  ) as [string, string, string]
  writeFileSync(
    file,
    `${SINK}task.max=2\ntransforms=h\ntransforms.h.type=HoistField$Value\ntransforms.h.field=line`,
  )
  writeFileSync(worker, 'value.converter=StringConverter\nplugin.path=/usr/share/no-such-jars')
  await using check = kafkette(
    'connect',
    'check',
    file,
    '--worker',
    worker,
    '--record',
    '"text"',
    '--junit',
    junit,
  )
  const { code, stdout } = await check.end()
  expect(stdout).toContain(
    `${file}:4: error: task.max is not a setting of FileStreamSinkConnector (did you mean "tasks.max"?)`,
  )
  expect(stdout).toMatch(/transform h \(HoistField\$Value\)\n +value +\{"line":"text"\}/)
  expect(stdout).toContain('assumed: the topic is orders')
  expect(readFileSync(junit, 'utf8')).toMatch(/tests="1" failures="1"[^]*type="misspelled"/)
  expect(code).toBe(1)
})

it("takes the worker's file from --worker-config, as chaos does, and only once", async () => {
  using folder = new ServerFolder()
  const file = join(folder.path, 'sink.properties')
  const worker = join(folder.path, 'worker.properties')
  writeFileSync(file, SINK)
  writeFileSync(worker, 'value.converter=StringConverter')
  const command = ['connect', 'check', file, '--record', '"text"', '--worker-config', worker]

  const checked = await runKafkette(...command)
  expect(checked.stdout).toContain('StringConverter')
  expect(checked.code).toBe(0)

  const repeated = await runKafkette(...command, '--worker', worker)
  expect(repeated.stderr).toContain('--worker-config')
  expect(repeated.code).toBe(2)
})

it('exits with 3 if a class is missing, and loads it from --plugin-path', async () => {
  using folder = new ServerFolder()
  const [file, plugin] = [join(folder.path, 'sink.properties'), join(folder.path, 'own.mjs')]
  writeFileSync(file, `${SINK}team=a\ntransforms=own\ntransforms.own.type=example.Own`)
  writeFileSync(
    plugin,
    `export const own = { kind: 'transform', className: 'example.Own', version: '1',
      config: { keys: new Map(), parse() {} }, create: () => ({ apply: (record) => record }) }`,
  )
  for (const [flags, verdict, code] of [
    [[], 'incomplete', 3],
    [['--plugin-path', plugin], 'passed', 0],
  ] as const) {
    await using check = kafkette('connect', 'check', file, '--json', '--no-strict', ...flags)
    const end = await check.end()
    expect([JSON.parse(end.stdout), end.code]).toMatchObject([{ verdict, strict: false }, code])
  }
})

it('exits with 2 if --junit names a connector file, or if a plugin ends the process', async () => {
  using folder = new ServerFolder()
  const [file, plugin] = [join(folder.path, 'sink.properties'), join(folder.path, 'exits.mjs')]
  writeFileSync(file, SINK)
  writeFileSync(plugin, 'process.exit(0)')
  for (const [flags, message] of [
    [['--junit', file], '--junit would overwrite'],
    [['--plugin-path', plugin], 'before its verdict'],
  ] as const) {
    await using check = kafkette('connect', 'check', file, ...flags)
    expect(await check.end()).toMatchObject({ code: 2, stderr: expect.stringContaining(message) })
  }
  expect(readFileSync(file, 'utf8')).toBe(SINK)
})
