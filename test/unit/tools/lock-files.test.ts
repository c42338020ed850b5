// npm silently leaves an optional package out of a lock file if the registry does not have it. The
// installation then works here, and fails on the platform that needs the package.
import { expect, it } from 'vitest'
import lock from '../../../package-lock.json' with { type: 'json' }
import { manifest } from '../../../tools/build/manifest.ts'
import runtimeLock from '../../../tools/standalone/runtime/package-lock.json' with { type: 'json' }
import { TARGETS } from '../../../tools/standalone/targets.ts'

// The `node` package downloads its binary in an install script, which no lock file covers. The
// self-contained build locks the same binaries, so its checksums show that they exist.
it.each(TARGETS)('the pinned Node release exists for $name', ({ nodePackage }) => {
  expect(runtimeLock.packages).toMatchObject({
    [`node_modules/${nodePackage}`]: {
      version: manifest.devDependencies['node'],
      integrity: expect.stringMatching(/^sha512-/),
    },
  })
})

it.each(TARGETS)('every prebuilt addon for $name is locked', ({ name }) => {
  const addons = Object.values(lock.packages)
    .flatMap((each) =>
      'optionalDependencies' in each ? Object.keys(each.optionalDependencies) : [],
    )
    .filter((addon) => addon.includes(name))
  const paths = Object.keys(lock.packages)
  const isLocked = (addon: string) => paths.some((path) => path.endsWith(`node_modules/${addon}`))

  expect(addons).toContain(`@lmdb/lmdb-${name}`)
  expect(addons.filter((addon) => !isLocked(addon))).toEqual([])
})
