// test/package/install.test.ts covers the features that work with Plug'n'Play.
import { expect, it } from 'vitest'
import { installIntoWorkspace } from '../package/support/global-setup.ts'
import { UserProject } from '../package/support/user-project.ts'
import { tarball } from '../package/support/workspace.ts'
import { download } from './support/downloads.ts'

const LIMIT = `is not supported with Yarn Plug'n'Play; set "nodeLinker: node-modules"`

await installIntoWorkspace()
const yarn = `node '${await download('npm-package', '@yarnpkg/cli-dist@4.19.0')}/bin/yarn.js'`
const project = await UserProject.empty(24)
await project.run(`touch yarn.lock
  YARN_NPM_REGISTRY_SERVER=$(npm config get registry) ${yarn} add -D 'kafkette@file:${tarball()}'`)

it('rejects chaos --simulate', async () => {
  const output = await project.run(
    `${yarn} kafkette chaos --simulate --input orders -- node app.js`,
    1,
  )

  expect(output).toContain(`kafkette: Simulating a service ${LIMIT}`)
})

it('explains why plugin.path does not find a package', async () => {
  project.write(
    'worker.mjs',
    `import { startCluster } from 'kafkette'
    const k = await startCluster({ connect: { properties: { 'plugin.path': 'shop-connectors' } } })
    await k.stop()`,
  )

  expect(await project.run(`${yarn} node worker.mjs`)).toContain(
    `A package name in plugin.path ${LIMIT}`,
  )
})
