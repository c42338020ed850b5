// Builds the jar and tests it outside the checkout. Needs Java 17 and Maven.
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { manifest, ROOT } from '../../../tools/build/manifest.ts'
import { buildJar } from '../../../tools/release/artifacts.ts'
import { directoryName, HOST_TARGET } from '../../../tools/standalone/targets.ts'
import { CORE } from '../../support/tiers/core-tests.ts'
import { readExample, writeFiles } from '../support/guide.ts'
import { copyStandalone } from '../support/standalone.ts'
import { UserProject } from '../support/user-project.ts'
import { ValidatingEngine } from './support/validating-engine.ts'

const BUILD = directoryName(HOST_TARGET)
const JAR = `repository/dev/kafkette/kafkette/${manifest.version}/kafkette-${manifest.version}.jar`
const GUIDE = readExample('java')
/** What the `mvn` script and the tests need. */
const TOOLS = 'bash sh mvn java javac dirname expr ls readlink sleep tr uname which'
/** The routes that have a typed method, except the waits, checks and broker actions. */
const ROUTES = [
  ...['/clients/:client', '/topics/:topic/records'].map((path) => `GET ${path}`),
  ...['/topics', '/topics/:topic/records', '/clock/advance', '/endFaults', '/reset'].map(
    (path) => `POST ${path}`,
  ),
  'PUT /topics/:topic',
  'GET /upgrade-check',
  'POST /diagnosis',
  ...['/faults/:fault', '/cuts/:cut', '/disk-faults/:fault'].flatMap((path) => [
    `POST ${path.replace(/\/:.*/, '')}`,
    `POST ${path}/hit`,
    `DELETE ${path}`,
  ]),
]

const SPRING_BOOT_POM = `<project>
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.0</version>
  </parent>
  <artifactId>shop</artifactId>
  <dependencies>
    ${['kafka', 'test'].map((name) => `<dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-${name}</artifactId></dependency>`).join('')}
    ${GUIDE.blocks.find(({ language }) => language === 'xml')?.text}
  </dependencies>
</project>`

const HOLD = `class Hold {
  public static void main(String[] args) throws Exception {
    var kafka = dev.kafkette.Kafkette.start(new dev.kafkette.ClusterOptions());
    long engine = ProcessHandle.current().children().findFirst().orElseThrow().pid();
    Process child = new ProcessBuilder("sleep", "600").inheritIO().start();
    System.out.println("jvm " + ProcessHandle.current().pid() + " engine " + engine);
    child.waitFor();
  }
}`

let project: UserProject
const withoutNode = (script: string) =>
  `export PATH="$PWD/bin" XDG_CACHE_HOME="$PWD/cache" MAVEN_OPTS=-XX:TieredStopAtLevel=1\n${script}`
const maven = (directory: string, goals: string, variables = '') =>
  project.run(
    withoutNode(
      `${variables} mvn -B -Dmaven.repo.local="$PWD/repository" -f ${directory} ${goals}`,
    ),
  )

/** Shares the downloads in ~/.m2, except the folder of the artifact, which no other run may see. */
function linkRepository(repository: string) {
  mkdirSync(repository)
  for (const name of ['org', 'com', 'io', 'net', 'ch', 'jakarta']) {
    const shared = join(homedir(), '.m2/repository', name)
    mkdirSync(shared, { recursive: true })
    symlinkSync(shared, join(repository, name))
  }
}

beforeAll(async () => {
  project = await UserProject.shared()
  linkRepository(join(project.path, 'repository'))
  await copyStandalone(join(project.path, 'build'))
  await project.run(`mkdir bin; ln -s $(command -v ${TOOLS}) bin`)
  await buildJar(join(project.path, 'build'), join(project.path, 'bindings/java'), [
    `-Dmaven.repo.local=${project.path}/repository`,
    'checkstyle:check',
    'install',
  ])
})

it('unpacks once for concurrent JVMs, and ends each cluster with its JVM', async () => {
  project.write('Hold.java', HOLD)
  const id = await project.run(`
    javac -cp ${JAR} Hold.java
    cat bindings/java/target/classes/dev/kafkette/runtimes/${HOST_TARGET}/id`)
  project.write(`cache/kafkette/${id}.partial/left-by-a-killed-jvm`, '')
  const variables = 'NODE_OPTIONS=--invalid KAFKA_NUM_PARTITIONS=invalid CLUSTER_ID=invalid'
  await using forks = project.start(
    withoutNode(`for fork in 1 2 3; do ${variables} java -cp .:${JAR} Hold & done; wait`),
  )
  await expect.poll(() => forks.output).toMatch(/^(jvm \d+ engine \d+\n){3}$/)

  expect(readdirSync(join(project.path, 'cache/kafkette')).sort()).toEqual([id, `${id}.lock`])
  const differences = await project.run(
    `diff -rq -x .cache build/${BUILD} cache/kafkette/${id} || true`,
  )
  expect(differences.replaceAll(/^Only in build\/.*\n/gm, '')).toBe('')

  for (const [, jvm, engine] of forks.output.matchAll(/jvm (\d+) engine (\d+)/g)) {
    process.kill(Number(jvm), 'SIGKILL')
    // An orphan stays a zombie if the container's first process does not reap it.
    await expect.poll(() => project.run(`ps -o stat= -p ${engine} || true`)).toMatch(/^(Z.*\n)?$/)
  }
})

it('runs the example without Node or Spring, and includes the licenses', CORE, async () => {
  project.copy('examples/java', 'example')
  expect(project.read('example/src/test/java/OrdersTest.java')).toContain(
    GUIDE.blocks.find(({ language }) => language === 'java')?.text,
  )
  await project.run(withoutNode('command -v node'), 1)
  expect(await maven('example', 'test')).toMatch('Tests run: 1, Failures: 0, Errors: 0, Skipped: 0')
  expect(await project.run(`jar tf ${JAR}`)).toMatch(/^META-INF\/licenses\/LICENSE$/m)
})

it('runs the guide on Spring Boot 4 and JUnit 6', async () => {
  project.write('guide/pom.xml', SPRING_BOOT_POM)
  writeFiles(GUIDE, project, 'guide/src/test/java')
  expect(await maven('guide', 'test')).toMatch('Tests run: 3, Failures: 0, Errors: 0, Skipped: 0')
})

it('passes its own tests, and follows the OpenAPI document', async () => {
  const engine = new ValidatingEngine()
  const variables = `KAFKETTE_EXECUTABLE='${engine.executable}'`
  const output = await maven('bindings/java', 'surefire:test', variables)
  expect(output).toMatch(/Tests run: [1-9]\d+, Failures: 0, Errors: 0, Skipped: 0\n/)
  expect(engine.violations()).toEqual([])

  const prefixes = { Waits: 'until', Checks: 'check', Broker: 'brokers/:broker' }
  const others = Object.entries(prefixes).flatMap(([name, prefix]) => {
    const source = readFileSync(join(ROOT, `bindings/java/src/main/java/dev/kafkette/${name}.java`))
    return [...String(source).matchAll(/post\(\s*"(\w+)"/g)].map(
      ([, it]) => `POST /${prefix}/${it}`,
    )
  })
  expect(new Set(others).size).toBe(20)
  expect([...ROUTES, ...others].filter((route) => !engine.routes().includes(route))).toEqual([])
})
