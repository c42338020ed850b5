// The routes that describe the engine and its images. No image is stored or pulled.
import { availableParallelism, totalmem } from 'node:os'
import type { FastifyInstance } from 'fastify'
import type { Engine } from '../engine/engine.ts'
import { idOfName } from './container-json.ts'
import { reads } from './parameters.ts'
import { parameter } from './requests.ts'

export const API_VERSION = '1.47'
/** The release of Docker that has this version of the API. Libraries compare it with their minimum. */
const ENGINE_VERSION = '27.5.0'
const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch

export function addSystemRoutes(app: FastifyInstance, engine: Engine): void {
  const created = new Date().toISOString()

  app.get('/_ping', { exposeHeadRoute: true }, (_, reply) => reply.type('text/plain').send('OK'))
  app.get('/version', () => ({
    Platform: { Name: 'Kafkette' },
    Version: ENGINE_VERSION,
    ApiVersion: API_VERSION,
    MinAPIVersion: '1.24',
    Os: 'linux',
    Arch: ARCHITECTURE,
  }))
  app.get('/info', () => ({
    Name: 'kafkette',
    OperatingSystem: 'Kafkette',
    OSType: 'linux',
    Architecture: ARCHITECTURE === 'amd64' ? 'x86_64' : 'aarch64',
    ServerVersion: ENGINE_VERSION,
    NCPU: availableParallelism(),
    MemTotal: totalmem(),
    Containers: engine.containers.length,
    SystemTime: new Date().toISOString(),
    IndexServerAddress: 'localhost',
    Labels: [],
    Runtimes: {},
  }))

  // Every image exists, because only its command shows whether a container can run. A name may contain slashes.
  app.get('/images/*', (request, reply) => {
    const [, name] = /^(.+)\/json$/.exec(parameter(request, '*')) ?? []
    if (name === undefined) return reply.callNotFound()

    const id = `sha256:${idOfName(name)}`
    return {
      Id: id,
      RepoTags: [name],
      Created: created,
      Os: 'linux',
      Architecture: ARCHITECTURE,
      Config: {},
    }
  })
  app.post('/images/create', reads(['fromImage', 'tag'], null), (request) => {
    const name = [parameter(request, 'fromImage'), parameter(request, 'tag')]
      .filter(Boolean)
      .join(':')
    return { status: `Status: Image is up to date for ${name}` }
  })

  app.get('/images/json', () => [])
  app.post('/images/prune', () => ({ ImagesDeleted: [], SpaceReclaimed: 0 }))
}
