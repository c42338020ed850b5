import { expect, it } from 'vitest'
import { hasCompleted, recordCompletion } from '../../../../containers/init/completed-scripts.ts'
import { plainService, type Mounts } from '../../../support/compose/plain-service.ts'
import { projectFolder } from '../../../support/compose/project-folder.ts'

const script = (mounts: Mounts, text = 'a') => ({
  service: plainService({ mounts }),
  commands: [],
  text,
})

it('remembers a script until its text or a directory that it listed changes', async () => {
  const dataDir = projectFolder({})
  await recordCompletion(dataDir, script({ '/m/a': '' }), ['/m', '/tmp/own'])

  expect(await hasCompleted(dataDir, script({ '/m/a': 'unread' }))).toBe(true)
  expect(await hasCompleted(dataDir, script({ '/m/b': '' }))).toBe(false)
  expect(await hasCompleted(dataDir, script({ '/m/a': '' }, 'b'))).toBe(false)
})
