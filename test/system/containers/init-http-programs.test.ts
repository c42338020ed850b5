// The requests and exit codes were observed with curl 7.88, GNU Wget 1.21 and BusyBox 1.35.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { beforeAll, describe, expect, it } from 'vitest'
import { UnsupportedCall } from '../../../containers/model/program.ts'
import { InitContainer } from '../../support/process/init-container.ts'

const FORM = 'application/x-www-form-urlencoded'
const container = new InitContainer()
let ownAddress = ''

beforeAll(async () => {
  // Echoes the request. A numeric path is the status, and the query is the target of a redirect.
  const server = createServer((request, response) => {
    const { method, url = '', headers } = request
    const [, status = 200, location = '/next'] = /^\/(\d+)(?:\?(.*))?/.exec(url) ?? []
    let body = ''
    request.on('data', (chunk: Buffer) => (body += chunk.toString()))
    request.on('end', () => {
      const parts = [method, url, headers['content-type'], headers.authorization, body]
      if (url !== '/hang')
        response.writeHead(Number(status), { location }).end(parts.filter(Boolean).join(' '))
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')

  ownAddress = `127.0.0.1:${(server.address() as AddressInfo).port}`
  container.serve('web:80', 'connect', ownAddress)
  container.destinations.delete(ownAddress)
  container.files.set('file', 'a\r\nb\n')
  return () => void server.close()
})

describe('curl and wget', () => {
  it.each([
    ['curl -s web/404', 0, 'GET /404'],
    ['curl -sf web/404', 22, ''],
    ['curl --fail-with-body web/409', 22, 'GET /409'],
    ['curl -d @file -d @- web', 0, `POST / ${FORM} ab&input`],
    ['curl --json @file -XPUT web', 0, 'PUT / application/json a\r\nb\n'],
    [
      'curl --data-raw @file -H Content-Type:text/plain -u a:b web',
      0,
      'POST / text/plain Basic YTpi @file',
    ],
    ["curl -G --data-urlencode 'a=b c' web/?z=1", 0, 'GET /?z=1&a=b+c'],
    ['curl -T file web/', 0, 'PUT /file a\r\nb\n'],
    ['curl -L -d a web/301', 0, 'GET /next'],
    ['curl -L -d a web/307', 0, `POST /next ${FORM} a`],
    ['curl -L --max-redirs 0 web/302', 47, ''],
    ['curl -o /dev/null -w %{http_code}\\n web/404', 0, '404\n'],
    ['curl -w %{http_code} web:81', 7, '000'],
    ['curl -m 0.01 web/hang', 28, ''],
    ['curl https://web:80', 35, ''],
    ["curl 'web/a b'", 3, ''],
    ['curl --retry x web', 2, ''],
    ['wget -qO- --post-data=a web', 0, `POST / ${FORM} a`],
    ['wget -qO- --method=PUT --body-file=file --header Content-Type:x web', 0, 'PUT / x a\r\nb\n'],
    ['wget -qO- web/404', 8, ''],
    ['wget --spider web:81', 4, ''],
  ])('%s exits with %i', async (line, exitCode, out) => {
    expect(await container.run(line, { stdin: 'input\n' })).toMatchObject({ exitCode, out })
  })

  it("has BusyBox's exit code in an Alpine image", async () => {
    expect((await container.run('wget web/404', { image: 'alpine:3' })).exitCode).toBe(1)
  })

  it.each([
    ['curl --retry 2 web/503', [1000, 2000]],
    ['curl --retry 2 -f web/404', []],
    ['curl --retry 1 --retry-connrefused --retry-delay 5 web:81', [5000]],
    ['wget -t3 --retry-connrefused web:81', [1000, 2000]],
  ])('%s sleeps for %j', async (line, sleepsMs) => {
    expect(await container.run(line)).toMatchObject({ sleepsMs })
  })

  it('reports a rejected change although curl exits with 0', async () => {
    const run = await container.run('curl -o reply -d a web/400 web/201')

    expect(run).toMatchObject({ exitCode: 0, change: 'connectors' })
    expect(run.failure).toContain('returned 400')
    expect(container.files.get('reply')).toContain('POST /400')
  })

  it("reaches neither this machine's ports nor its files", async () => {
    expect((await container.run(`curl ${ownAddress}`)).exitCode).toBe(7)
    expect((await container.run(`curl -L web/302?http://${ownAddress}`)).exitCode).toBe(7)
    expect((await container.run(`curl -T '${import.meta.filename}' web`)).exitCode).toBe(26)
  })
})

describe('waits', () => {
  it.each([
    ['cub sr-ready web 80 5', 0, []],
    ['ub http-ready http://web/503 5', 1, []],
    ['dockerize -wait tcp://web:80 -wait=http://web -timeout 1m go -x', 0, [['go', '-x']]],
  ])('%s exits with %i', async (line, exitCode, commands) => {
    expect(await container.run(line)).toMatchObject({ exitCode, commands })
  })
})

it('does not follow a redirect out of the project', async () => {
  await expect(container.run('curl -L web/302?http://example.invalid')).rejects.toThrow(
    UnsupportedCall,
  )
})
