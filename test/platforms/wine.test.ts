import { describe, expect, it } from 'vitest'
import { installPackage, Terminal } from './support/platform.ts'
import { checksExcept, tour } from './support/tour.ts'
import { useWine } from './support/wine-platform.ts'

const project = await installPackage('--os=win32 --cpu=x64')

describe('under Wine, as José', () => {
  const windows = useWine(project, 'José')

  it('has the name in the profile and in TEMP', async () => {
    const script = '[process.platform, os.homedir(), os.tmpdir()].join(" ")'

    expect(await new Terminal(windows).run(['-p', script])).toBe(
      'win32 C:\\users\\José C:\\users\\José\\AppData\\Local\\Temp\n',
    )
  })

  // These open the real LMDB, which hangs under Wine. A container does not inherit the stand-in.
  tour(windows, checksExcept('Streams', 'KafkaContainer'))

  it('keeps the history of a busy broker process that is killed', async () => {
    expect(await new Terminal(windows).run(['../kill-under-load.mjs'])).toMatch(/^passed$/m)
  })

  it('chaos does not pass a service whose graceful stop it cannot test', async () => {
    const command = 'chaos --input orders --output invoices --faults app-stop --shrink 0 --seed 1'
    const output = await new Terminal(windows).kafkette(
      `${command} -- node ../commits-on-stop.mjs`,
      2,
    )

    expect(output).toContain('did not fire: Windows has no SIGTERM')
    expect(output).not.toMatch(/gets SIGTERM|Fired: app-stop|verdict: pass/)
  })
})

describe('under Wine, as tom, whose paths contain "\\t"', () => {
  tour(useWine(project, 'tom'), ['start --detach', 'bench throughput'])
})
