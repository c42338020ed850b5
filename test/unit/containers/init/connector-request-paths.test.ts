import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ConnectorRequests } from '../../../../containers/init/connector-request.ts'
import { plan } from '../../../support/compose/offline-plan.ts'
import { plainServer, plainService } from '../../../support/compose/plain-service.ts'
import { kraftService } from '../../../support/compose/project-folder.ts'

const SOURCE = { 'connector.class': 'FileStreamSource' }

async function worker() {
  const schema = '{"file": "/a", "encoding": "json"}'
  const planned = await plan(
    { kafka: kraftService(9092) },
    { 'm/a': 'mounted', 'm/schema': schema },
  )
  const local = (path: string) => join(planned.scratch, path)
  const mounts = {
    '/m': { path: local('m') },
    '/s/key': { path: local('m/a') },
    '/inline': 'inline',
  }
  const service = plainService({ name: 'w', mounts })
  const requests = new ConnectorRequests(planned, plainServer({ service }), () => undefined)

  const translate = (config: object): unknown =>
    JSON.parse(String(requests.translate('PUT', Buffer.from(JSON.stringify(config)))))
  return { requests, translate, local, service }
}

it('does not change a request without paths', async () => {
  const { requests } = await worker()

  for (const config of [
    null,
    { file: ' ', enabled: true, 'tasks.max': 1 },
    { query: 'a?file=/m/a', password: '${vault:a}' },
    { 'schema.string': '{"file": "a"}' },
    { 'schema.string': '{"encoding": "a"}' },
  ]) {
    const body = JSON.stringify(config, null, 1)
    expect(String(requests.translate('PATCH', Buffer.from(body)))).toBe(body)
  }
})

it('lets a connector read only regular files of the mounts, and write none', async () => {
  const { translate, local } = await worker()

  for (const [name, given, path] of [
    ['ssl.keystore.location', '/m/a', 'm/a'],
    ['history.file.filename', '/m/a', 'files-w/m/a'],
    ['file', '/m', 'files-w/m'],
    ['file', '/inline', 'mounts-w/inline'],
  ] as const) {
    expect(translate({ ...SOURCE, [name]: given })).toEqual({ ...SOURCE, [name]: local(path) })
  }
})

it("copies a provider's file that is mounted under another name", async () => {
  const { translate, local } = await worker()

  expect(translate({ a: '${dir:/s:key}' })).toEqual({ a: `\${dir:${local('mounts-w/s')}:key}` })
  expect(readFileSync(local('mounts-w/s/key'), 'utf8')).toBe('mounted')
})

it("does not follow a path in a provider's key", async () => {
  const { translate, local } = await worker()
  expect(translate({ a: '${dir:/s:../m/a}' })).toEqual({
    a: `\${dir:${local('mounts-w/s')}:../m/a}`,
  })
})

it('rejects a path that it cannot resolve', async () => {
  const { translate, service } = await worker()
  expect(() => translate({ file: '/m/${a' })).toThrow('cannot resolve the path')
  expect(() => translate({ file: '${vault:a}' })).toThrow('have no value for file')

  // The result for a cycle of symbolic links.
  service.files.realPath = () => null
  expect(() => translate({ file: '/m/a' })).toThrow('cannot resolve the path')
})

it('rejects a mounted Datagen schema that reads a file', async () => {
  const { translate } = await worker()
  expect(() => translate({ 'schema.filename': '/m/schema' })).toThrow('its schema reads a file')
})
