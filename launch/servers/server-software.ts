// Finds or downloads the programs that the connectors are tested and benchmarked against.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { cachedDirectory, downloadJars } from '../apache-kafka/jars.ts'
import { MissingRequirementError } from '../apache-kafka/requirements.ts'
import { installNpmPackages, NODE_MODULES } from '../npm-packages.ts'
import { LaunchedProcess, type Command } from '../process/launched-process.ts'
import type { Properties } from '../process/properties.ts'

const CONDA_PACKAGES = {
  'MySQL and MinIO': ['minio-server=2025.01.20', 'mysql-server=9.6.0'],
  MongoDB: ['mongodb=8.3.7'],
} as const
const JAR_TITLES = {
  opensearch: 'OpenSearch',
  hdfs: 'HDFS',
  debezium: 'Debezium',
  'debezium-mongodb': 'Debezium MongoDB',
  mongodb: 'MongoDB connectors',
} as const

export function serverFile(name: string): string {
  return fileURLToPath(new URL(name, import.meta.url))
}

/** Returns the directory that contains the jars. */
export async function serverJars(name: keyof typeof JAR_TITLES): Promise<string> {
  return await downloadJars(serverFile(`${name}-pom.xml`), JAR_TITLES[name], process.env, notify)
}

/** Returns the plugin directory of Debezium's JDBC sink. Needs `javac` and `jar`. */
export async function debeziumJdbcJars(): Promise<string> {
  const pom = serverFile('debezium-jdbc-pom.xml')
  const jars = await downloadJars(pom, 'Debezium JDBC', process.env, notify)
  const source = serverFile('AgroalConnectionProvider.java')
  const specification = jars + readFileSync(source, 'utf8')
  const prefix = await installOnce('Debezium JDBC plugin', specification, (directory) => {
    const [classes, plugin] = [join(directory, 'classes'), join(directory, 'plugin')]
    return [
      ['javac', '-proc:none', '-cp', `${jars}/*`, '-d', classes, source],
      ['cp', '-R', jars, plugin],
      ['jar', '--create', '--file', join(plugin, 'pool.jar'), '-C', classes, '.'],
    ]
  })
  return join(prefix, 'plugin')
}

/** Returns the settings that give a Java Connect worker the plugins in one set of jars. */
export async function debeziumPluginSettings(
  directory: string,
  jars: 'debezium' | 'debezium-mongodb' | 'mongodb' = 'debezium',
): Promise<Properties> {
  const plugins = join(directory, 'plugins')
  mkdirSync(plugins, { recursive: true })
  symlinkSync(await serverJars(jars), join(plugins, 'debezium'))
  // MongoDB's jar has no service manifest, so the worker must scan it.
  const discovery = jars === 'mongodb' ? 'hybrid_warn' : 'service_load'
  return { 'plugin.path': plugins, 'plugin.discovery': discovery }
}

/** Returns the path of a program from conda-forge. */
export async function condaProgram(name: 'minio' | 'mysqld' | 'mongod'): Promise<string> {
  const title = name === 'mongod' ? 'MongoDB' : 'MySQL and MinIO'
  const packages = CONDA_PACKAGES[title]
  const prefix = await installOnce(title, packages.join(), (directory) => {
    requireProgram('micromamba', `Install micromamba, which downloads ${title}.`)
    const options = ['--yes', '--quiet', '--prefix', directory, '--channel', 'conda-forge']
    return [['micromamba', 'create', ...options, ...packages]]
  })
  return join(prefix, 'bin', name)
}

/** Returns the path of a program in the virtual environment that has `requirements.txt`. */
export async function pythonProgram(name: 'python' | 'fakesnow'): Promise<string> {
  const file = serverFile('requirements.txt')
  const prefix = await installOnce('Python tools', readFileSync(file, 'utf8'), (directory) => {
    requireProgram('python3', 'Install the "python3-venv" package.')
    return [
      ['python3', '-m', 'venv', directory],
      [join(directory, 'bin/pip'), 'install', '--quiet', '--no-compile', '--requirement', file],
    ]
  })
  return join(prefix, 'bin', name)
}

/** Links snowflake-sdk into node_modules, where the connector looks for it. */
export async function installSnowflakeDriver(): Promise<void> {
  const prefix = await installNpmPackages(serverFile('snowflake-driver'))
  const link = join(NODE_MODULES, 'snowflake-sdk')
  rmSync(link, { recursive: true, force: true })
  symlinkSync(join(prefix, 'node_modules/snowflake-sdk'), link, 'junction')
}

export function postgresProgram(name: 'initdb' | 'postgres'): string {
  const { stdout } = spawnSync('pg_config', ['--bindir'], { encoding: 'utf8' })
  const path = join((stdout as string | null)?.trim() ?? '', name)
  return requireProgram(path, 'Install the "postgresql" package.')
}

export function mariadbProgram(name: 'mariadbd' | 'mariadb-install-db'): string {
  requireProgram('mariadbd', 'Install the "mariadb-server" package.')
  return name
}

/** Downloads everything that is missing, so that parallel test files need not. */
export async function installServers(): Promise<void> {
  postgresProgram('postgres')
  mariadbProgram('mariadbd')
  const downloadAllJars = async (): Promise<void> => {
    // Maven's local repository is not safe for concurrent use.
    for (const name of ['opensearch', 'hdfs', 'debezium', 'debezium-mongodb'] as const)
      await serverJars(name)
  }
  await Promise.all([
    condaProgram('minio').then(() => condaProgram('mongod')),
    pythonProgram('python'),
    installSnowflakeDriver(),
    downloadAllJars(),
  ])
}

/** These installations contain their own path, so a marker file shows that one is complete. */
async function installOnce(
  title: string,
  specification: string,
  commandsFor: (directory: string) => readonly Command[],
): Promise<string> {
  const directory = cachedDirectory(title, specification, process.env)
  const marker = join(directory, '.complete')
  if (existsSync(marker)) return directory
  const commands = commandsFor(directory)
  notify(`Downloading ${title} to ${directory} (first run only)`)
  rmSync(directory, { recursive: true, force: true })
  for (const command of commands) await new LaunchedProcess(command).succeeded()
  writeFileSync(marker, '')
  return directory
}

function requireProgram(program: string, advice: string): string {
  if (spawnSync(program, ['--version']).status === 0) return program
  throw new MissingRequirementError(`"${program}" could not be run. ${advice}`)
}

function notify(text: string): void {
  process.stderr.write(`${text}\n`)
}
