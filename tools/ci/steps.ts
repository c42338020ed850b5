// The steps of CI. `.ci/run` runs them, and the hosted workflow has a job for each step of both lists.
import {
  CACHE,
  CONDA_ENVIRONMENTS,
  installFromConda,
  installFromDebian,
  MORE_SYSTEM_PACKAGES,
  SYSTEM_PACKAGES,
} from './packages.ts'
import type { Pipeline, Sharing, Step } from './pipeline.ts'

const NPM_RUN = 'npm run --silent'

// A complete run always has a new installation, which `.ci/run` may already have made.
const INSTALL = `
  if [[ $CI_IS_COMPLETE == true && ! -v CI_BOOTSTRAP_SECONDS ]] ||
    [[ ! node_modules/.package-lock.json -nt package-lock.json ]]; then
    npm ci --no-audit --no-fund
  fi
  ${NPM_RUN} build:stale -- --no-declarations`
const INSTALL_PYTHON = `
  python3 -m venv "${CACHE}/python"
  "${CACHE}/python/bin/pip" install --quiet 'confluent-kafka[avro,json,protobuf,schemaregistry]==2.16.2'`
const INSTALL_KAFKA = evaluate('fixture/launch/apache-kafka/apache-kafka.ts', 'ApacheKafka.find()')
// MySQL, MinIO, OpenSearch, HDFS, Debezium, fakesnow and snowflake-sdk.
const INSTALL_SERVERS = evaluate('fixture/launch/servers/server-software.ts', 'installServers()')

// SUITE:core has the tests with the tag `core`, and SUITE:rest has all the others. Without the
// list of files, vitest would load every file to see its tags.
const CORE = String.raw`--tags-filter=core $(grep -rlE '/core-tests\.ts|@module-tag +core' --include '*.test.ts' test)`
const REST = `--tags-filter='!core'`

// With CI=true, a stale recording of Apache Kafka is reported instead of being replaced.
const KEEP_RECORDINGS = 'CI=${CI:-$CI_IS_COMPLETE}'
const PYTHON_PATH = `PATH=${CACHE}/python/bin:$PATH`

const CATALOGUE = `${NPM_RUN} test:catalogue -- --project simulated`
const PROGRAMS = `${NPM_RUN} test:catalogue -- --project programs`
const CHAOS = 'npx vitest run --mode chaos'
const COMPARISONS = `${KEEP_RECORDINGS} SHELL_TOOLS=${CACHE}/shell-tools/bin ${PYTHON_PATH} ${suite('comparison')}`
const PACKAGE = `TMPDIR=$CI_RUN_DIRECTORY/tmp ${suite('package')}`
const LANGUAGES_PATH = `PATH=${CACHE}/docker-compose/bin:${CACHE}/python/bin:$PATH:${CACHE}/go/bin:${CACHE}/rust/bin:${CACHE}/docker-client/bin:${CACHE}/gradle/bin`
const LANGUAGES = `${LANGUAGES_PATH} ${suite('package')} --mode languages`
const DASHBOARD = `${suite('package')} --mode dashboard`
const CONNECTORS = suite('connectors')
const PLATFORMS = `PATH=$PATH:${CACHE}/powershell/bin ${suite('platforms')}`

const CONFORMANCE = `
  for release in default 4.3 3.9 2.8; do
    ${KEEP_RECORDINGS} ${NPM_RUN} conformance -- --short --release $release
  done`
// At a low priority, a seed needs more than the default time limit.
const CAMPAIGN = `
  ${NPM_RUN} sim -- --seeds 16 --wall-limit 600
  ${NPM_RUN} sim -- --mutants --wall-limit 600 --only ack-before-hw truncate-to-high-watermark removed-leader-counts-itself`
// A complete run shows that `npm test` works in a clone without a build.
const TEST = 'if $CI_IS_COMPLETE; then rm -rf dist; fi; npm test'

const SOURCES = ['install']
const SOURCES_AND_SYSTEM = ['install', 'system-packages']
const TARBALL = ['installed-package']
const TARBALL_AND_SYSTEM = [...TARBALL, 'system-packages']
const TARBALL_AND_MORE = [...TARBALL, 'more-system-packages']
const REFERENCES = ['kafka', 'python', 'shell-tools']
const COMPILERS = [...TARBALL_AND_SYSTEM, 'python', 'go']

export const PIPELINE: Pipeline = {
  setup: [
    setup('install', [], INSTALL),
    setup('system-packages', [], installFromDebian(SYSTEM_PACKAGES)),
    setup('more-system-packages', ['system-packages'], installFromDebian(MORE_SYSTEM_PACKAGES)),
    setup('python', SOURCES_AND_SYSTEM, INSTALL_PYTHON),
    setup('kafka', SOURCES_AND_SYSTEM, INSTALL_KAFKA),
    setup('servers', ['kafka', 'more-system-packages'], INSTALL_SERVERS),
    setup('installed-package', SOURCES, 'npx node test/package/support/global-setup.ts'),
    ...Object.entries(CONDA_ENVIRONMENTS).map(([name, environment]) =>
      setup(name, SOURCES, installFromConda(name, environment)),
    ),
  ],

  default: {
    setupLanes: [['system-packages', 'kafka', 'python'], ['installed-package']],
    steps: [
      step('check', 'paired', SOURCES, `${NPM_RUN} check`),
      step('docs', 'paired', SOURCES, `${NPM_RUN} docs:check`),
      step('conformance', 'paired', ['kafka'], CONFORMANCE),
      step('test', 'last', SOURCES, TEST),
      step('test:sim', 'background', SOURCES, `${NPM_RUN} test:sim`),
      step('test:system', 'timed', SOURCES, `${NPM_RUN} test:system`),
      step('catalogue:core', 'background', SOURCES, `${CATALOGUE} ${CORE}`),
      step('chaos:core', 'timed', SOURCES, `${CHAOS} ${CORE}`),
      step('programs:core', 'timed', SOURCES, `${PROGRAMS} ${CORE}`),
      step('sim:core', 'background', SOURCES, `${NPM_RUN} sim -- --determinism 2`),
      step('comparisons:core', 'timed', REFERENCES, `${COMPARISONS} ${CORE}`),
      step('package:core', 'paired', TARBALL, `${PACKAGE} ${CORE}`),
      step('languages:core', 'paired', COMPILERS, `${LANGUAGES} ${CORE}`),
      step('dashboard:core', 'timed', TARBALL_AND_SYSTEM, `${DASHBOARD} ${CORE}`),
      step('connectors:core', 'timed', SOURCES_AND_SYSTEM, `${CONNECTORS} ${CORE}`),
      platform('wine-failover', 'timed', TARBALL_AND_SYSTEM),
      platform('bun', 'paired', TARBALL_AND_SYSTEM),
    ],
  },

  additional: {
    setupLanes: [['servers']],
    steps: [
      step('catalogue:rest', 'background', SOURCES, `${CATALOGUE} ${REST}`),
      step('chaos:rest', 'timed', SOURCES, `${CHAOS} ${REST}`),
      step('programs:rest', 'timed', SOURCES, `${PROGRAMS} ${REST}`),
      step('sim:rest', 'background', SOURCES, CAMPAIGN),
      step(
        'comparisons:rest',
        'timed',
        [...REFERENCES, 'more-system-packages'],
        `${COMPARISONS} ${REST}`,
      ),
      step('package:rest', 'paired', TARBALL_AND_MORE, `${PACKAGE} ${REST}`),
      step(
        'languages:rest',
        'paired',
        [...COMPILERS, 'docker-client', 'docker-compose', 'gradle', 'rust'],
        `${LANGUAGES} ${REST}`,
      ),
      step('dashboard:rest', 'timed', TARBALL_AND_MORE, `${DASHBOARD} ${REST}`),
      step('connectors:rest', 'timed', ['servers', ...TARBALL], `${CONNECTORS} ${REST}`),
      platform('clone-wine', 'paired', SOURCES_AND_SYSTEM),
      platform('clone-unprivileged', 'paired', SOURCES_AND_SYSTEM),
      platform('wine', 'timed', TARBALL_AND_SYSTEM),
      platform('arm64', 'paired', TARBALL_AND_MORE),
      platform('musl', 'paired', TARBALL_AND_SYSTEM),
      platform('deno', 'paired', TARBALL_AND_SYSTEM),
      platform('yarn-pnp', 'paired', TARBALL_AND_SYSTEM),
      platform('powershell', 'paired', [...TARBALL, 'powershell']),
    ],
  },
}

function setup(name: string, needs: readonly string[], command: string): Step {
  return { name, needs, command }
}

function step(name: string, sharing: Sharing, needs: readonly string[], command: string): Step {
  return { name, sharing, needs, command }
}

function platform(name: string, sharing: Sharing, needs: readonly string[]): Step {
  return step(`platform:${name}`, sharing, needs, `${PLATFORMS} test/platforms/${name}.test.ts`)
}

/** The npm scripts of these suites could rebuild `dist` while other steps use it. */
function suite(folder: string): string {
  return `npx vitest run --config test/${folder}/vitest.config.ts`
}

function evaluate(file: string, call: string): string {
  return `npx node --input-type=module --eval 'await (await import("./${file}")).${call}'`
}
