import { join } from 'node:path'
import { findFreePort } from '../../src/real/free-port.ts'
import { findJava } from '../apache-kafka/requirements.ts'
import type { Command } from '../process/launched-process.ts'
import {
  createServerDirectory,
  ExternalServer,
  PASSWORD,
  respondsOk,
  USER,
} from './external-server.ts'
import { condaProgram, serverFile, serverJars } from './server-software.ts'

/** Favours startup time over throughput. */
const QUICK_JVM = ['-Xmx768m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']

/** The access key is USER unless one is specified, and the secret key is PASSWORD. */
export async function startMinio(accessKey = USER): Promise<ExternalServer> {
  const directory = createServerDirectory('minio')
  const port = await findFreePort()
  const options = ['--address', `127.0.0.1:${port}`, '--certs-dir', join(directory, 'certs')]
  return await ExternalServer.start({
    name: 'MinIO',
    port,
    directory,
    command: [await condaProgram('minio'), 'server', join(directory, 'data'), ...options],
    env: {
      MINIO_UPDATE: 'off',
      MINIO_CALLHOME_ENABLE: 'off',
      MINIO_BROWSER: 'off',
      MINIO_ROOT_USER: accessKey,
      MINIO_ROOT_PASSWORD: PASSWORD,
    },
    isReady: () => respondsOk(`http://127.0.0.1:${port}/minio/health/cluster`),
  })
}

/** Has no login. `settings` are `name=value` pairs. */
export async function startOpenSearch(
  settings: readonly string[] = [],
  jvmFlags: readonly string[] = QUICK_JVM,
): Promise<ExternalServer> {
  const directory = createServerDirectory('opensearch')
  const port = await findFreePort()
  const java = javaCommand(await serverJars('opensearch'), 'OpenSearchNode.java', jvmFlags)
  const health = `http://127.0.0.1:${port}/_cluster/health?wait_for_status=yellow&timeout=1s`
  return await ExternalServer.start({
    name: 'OpenSearch',
    port,
    directory,
    command: [...java, directory, String(port), String(await findFreePort()), ...settings],
    isReady: () => respondsOk(health),
  })
}

/** `port` is that of WebHDFS. It has no login. */
export async function startHdfs(jvmFlags: readonly string[] = QUICK_JVM): Promise<ExternalServer> {
  const directory = createServerDirectory('hdfs')
  const port = await findFreePort()
  const ports = [await findFreePort(), port, await findFreePort()].map(String)
  const flags = [...jvmFlags, '--add-opens', 'java.base/java.lang=ALL-UNNAMED']
  const java = javaCommand(await serverJars('hdfs'), 'HdfsCluster.java', flags)
  return await ExternalServer.start({
    name: 'HDFS',
    port,
    directory,
    command: [...java, join(directory, 'data'), ...ports],
    isReady: ({ stdout }) => stdout.includes('HDFS is ready'),
  })
}

function javaCommand(jars: string, source: string, flags: readonly string[]): Command {
  return [findJava(process.env), ...flags, '-cp', `${jars}/*`, serverFile(source)]
}
