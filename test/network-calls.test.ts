// The fixture must work in a process whose network clients are mocked, so the code that runs there
// connects through src/real/direct-socket.ts and src/real/http-direct.ts.
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { listFiles } from './support/repository-files.ts'

/** The bundled connectors are left out, because a test may mock their external systems. */
const RUNS_IN_TESTS =
  /^(src|platform|failures|fixture|containers(?!\/programs|\/docker)|dashboard(?!\/app)|scenarios\/chaos|connect(?!\/built-in))\//

const NETWORK_CALLS = [
  // A method named `fetch` is declared at the start of a line.
  /(?:await|return|void|[=>(?:,])[ ]?fetch\(|(?:=>|[=(])\s+fetch\(|globalThis\.fetch/,
  /new Socket\(/,
  /^import (?!type )[^']*'node:(?:https?|http2|tls)'/m,
  /^import (?:\w+|\* as \w+|\{[^}]*\b(?:connect|createConnection)\b[^}]*\}) from 'node:net'/m,
  /getBuiltinModule\([^)]*'node:(?:https?|http2|net|tls)'\s*,?\s*\)(?!\.(?:createSe|getCiphers))/,
]

const EXCEPTIONS = {
  'fixture/brokers/broker-child.ts': 'opens a pipe',
  'fixture/dashboard/login-page.ts': 'runs in a browser',
  'fixture/test-failures/vitest-setup-file.ts': 'only loads node:http',
  'scenarios/chaos/connect/systems/storage-systems.ts': "reads a connector's external system",
  'scenarios/chaos/faults/schedule-2.ts': 'has its own function named fetch',
  'scenarios/chaos/simulation/outside/protocols.ts': "runs only in a simulation's process",
  'scenarios/chaos/simulation/outside/server-session.ts': "runs only in a simulation's process",
  'src/real/direct-socket.ts': 'implements the bypass',
  'src/real/http-direct.ts': 'implements the bypass',
  'src/real/node-connection.ts': 'leaves a remote host to the mock',
  'src/real/node-jwks.ts': 'leaves a remote identity provider to the mock',
  'src/real/socket-reader.ts': 'adopts an accepted connection',
  'src/real/tls-client.ts': 'creates a secure context',
  'src/real/tls-identity.ts': 'checks a certificate',
  'src/real/tls-server.ts': 'creates a server',
}

it("uses Node's network clients only in the listed files", () => {
  const callers = listFiles('*.ts')
    .filter((file) => RUNS_IN_TESTS.test(file))
    .filter((file) => {
      const source = readFileSync(new URL(`../${file}`, import.meta.url), 'utf8')
      return NETWORK_CALLS.some((pattern) => pattern.test(source))
    })

  expect(callers.sort()).toEqual(Object.keys(EXCEPTIONS))
})
