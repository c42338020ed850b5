import { expect, it } from 'vitest'
import { installPackage, Terminal } from './support/platform.ts'
import { useWine } from './support/wine-platform.ts'

const windows = useWine(await installPackage('--os=win32 --cpu=x64'), 'José')

it('scenario failover passes under Wine', async () => {
  expect(await new Terminal(windows).kafkette('scenario failover')).toContain('verdict: pass')
})
