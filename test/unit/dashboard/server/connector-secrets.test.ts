import { expect, it } from 'vitest'
import { hideSecrets, restoreSecrets } from '../../../../dashboard/server/api/connector-secrets.ts'

const STORED = {
  'connector.class': 'Sink',
  'transforms.mask.type': 'Mask',
  'api.token': '${env:TOKEN}',
  'db.password': 'one',
  pin: 'two',
  'transforms.mask.pin': 'three',
  url: 'postgres://app:four@db/shop',
}
const SHOWN = {
  ...STORED,
  'db.password': '[hidden]',
  pin: '[hidden]',
  'transforms.mask.pin': '[hidden]',
  url: 'postgres://app:[hidden]@db/shop',
}

it('hides secrets by name, type and syntax, and shows references', async () => {
  const worker = {
    request: async () => [
      { name: 'pin', type: 'PASSWORD' },
      { name: 'url', type: 'STRING' },
    ],
  }
  expect(await hideSecrets(worker as never, STORED)).toEqual(SHOWN)
})

it('shows nothing if the worker cannot say which settings are passwords', async () => {
  const worker = { request: () => Promise.reject(new Error('closed')) }
  await expect(hideSecrets(worker as never, STORED)).rejects.toThrow('closed')
})

it('restores a secret only to its own, unchanged setting', () => {
  const save = (changes: object) => restoreSecrets({ ...SHOWN, ...changes }, STORED, SHOWN)

  expect(save({ pin: 'new' })).toEqual({ ...STORED, pin: 'new' })
  expect(() => save({ url: 'postgres://app:[hidden]@other/shop' })).toThrow(
    'url is new or has changed',
  )
  expect(() => save({ topics: '[hidden]' })).toThrow('topics is new')
})
