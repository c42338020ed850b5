// Installs the mock that MOCK names. It responds to GET /quote with "mocked", and rejects the rest.
import http from 'node:http'
import https from 'node:https'
import { createRequire } from 'node:module'

const require = createRequire(`${process.env.MOCK_LIBRARIES}/`)

/** The traffic that the mock did not expect, or all spans of the tracer. */
export const seen = []

function reject(target) {
  seen.push(String(target))
  throw new Error(`Unexpected request to ${target}`)
}

function installNock(nock) {
  nock.disableNetConnect()
  nock(/127\.0\.0\.1/)
    .persist()
    .get('/quote')
    .reply(200, 'mocked')
  nock.emitter.on('no match', (request) => seen.push(request.url ?? request.path))
}

function installMsw(name, options) {
  const handler = require(name).http.get('*/quote', () => new Response('mocked'))
  const server = require(`${name}/node`).setupServer(handler)
  server.events.on('request:unhandled', ({ request }) => seen.push(request.url))
  server.listen(options)
}

function replaceGlobals() {
  const { MockAgent, setGlobalDispatcher } = require('undici')
  const dispatcher = new MockAgent()
  dispatcher.disableNetConnect()
  dispatcher
    .get(/127\.0\.0\.1/)
    .intercept({ path: '/quote' })
    .reply(200, 'mocked')
    .persist()
  setGlobalDispatcher(dispatcher)

  const nodeFetch = fetch
  globalThis.fetch = (input) => {
    const { url } = new Request(input)
    return url.endsWith('/quote') ? nodeFetch(url) : reject(url)
  }

  for (const module of [http, https]) {
    module.globalAgent = new module.Agent()
    module.globalAgent.addRequest = (request) => reject(request.path)
  }
}

/** The provider has no exporter and no resource detector. */
function installOpenTelemetry() {
  const { TracerProvider } = require('@opentelemetry/sdk-trace')
  const recorder = { onStart: (span) => seen.push(span.name), onEnd() {} }
  const instrumentations = ['Dns', 'Http', 'Net', 'Undici'].map((name) => {
    const library = require(`@opentelemetry/instrumentation-${name.toLowerCase()}`)
    return new library[`${name}Instrumentation`]()
  })
  require('@opentelemetry/instrumentation').registerInstrumentations({
    tracerProvider: new TracerProvider({ spanProcessors: [recorder] }),
    instrumentations,
  })

  // A module is instrumented when it is next required.
  for (const name of ['dns', 'http', 'https', 'net']) require(name)
}

const INSTALLERS = {
  'nock 14': () => installNock(require('nock14')),
  'nock 15': () => installNock(require('nock').default),
  'msw 2': () => installMsw('msw2', { onUnhandledRequest: 'error' }),
  'msw 3': () => installMsw('msw', { onUnhandledFrame: 'error' }),
  'fetch, MockAgent and globalAgent': replaceGlobals,
  OpenTelemetry: installOpenTelemetry,
}

INSTALLERS[process.env.MOCK]?.()
