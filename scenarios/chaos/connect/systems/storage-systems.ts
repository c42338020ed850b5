// The S3 and HDFS sinks, which get a directory of their own.
import type * as Sdk from '@aws-sdk/client-s3'
import { loadDriver } from '../../../../connectors/common/drivers.ts'
import { parseHdfsUrl, type HdfsAddress } from '../../../../connectors/hdfs/hdfs-address.ts'
import { findUserName, WebHdfs } from '../../../../connectors/hdfs/webhdfs.ts'
import { ConfigError } from '../../../../src/base/errors.ts'
import { hookError } from '../../external/hook-output.ts'
import type { ExternalSystem, Scratch, SystemPlan } from './external-system.ts'
import { capped, without, type Changes } from './settings.ts'
import { StoredFiles, type StoredFile } from './stored-files.ts'

const FILE_RECORDS = 20
const REQUEST_TIMEOUT_MS = 30_000
const PARALLEL_DELETES = 16

export function s3Sink(plan: SystemPlan): ExternalSystem {
  const { settings, isJava } = plan
  const isTimeBased = /(?:TimeBased|Daily|Hourly)Partitioner$/.test(
    settings['partitioner.class'] ?? '',
  )
  const usesWallclock =
    isTimeBased && /Wallclock/.test(settings['timestamp.extractor'] ?? 'Wallclock')
  const isScheduled = Number(settings['rotate.schedule.interval.ms']) > 0
  const keepsObjects =
    !isJava && settings['enable.conditional.writes']?.trim().toLowerCase() !== 'false'
  return {
    changes: timersOf(plan),
    address: 'store.url',
    isExactlyOnce: !usesWallclock && (!isScheduled || keepsObjects),
    scratch: () => s3Directory(plan),
  }
}

function s3Directory({ settings, scratch }: SystemPlan): Scratch {
  const { 'store.url': endpoint = '', 's3.bucket.name': Bucket = '' } = settings
  const accessKeyId = settings['aws.access.key.id'] ?? process.env['AWS_ACCESS_KEY_ID']
  const secretAccessKey = settings['aws.secret.access.key'] ?? process.env['AWS_SECRET_ACCESS_KEY']
  // The SDK's defaults would contact Amazon and the instance metadata service.
  if (!URL.canParse(endpoint) || accessKeyId === undefined || secretAccessKey === undefined) {
    throw new ConfigError(
      'expected a URL in store.url, aws.access.key.id and aws.secret.access.key',
    )
  }
  const directory = childOf(settings['topics.dir'] ?? 'topics', scratch)
  let client: Sdk.S3 | null = null
  const connect = async (): Promise<Sdk.S3> => {
    const { S3 } = await loadDriver<typeof Sdk>('The S3 sink', '@aws-sdk/client-s3')
    return (client ??= new S3({
      endpoint,
      region: settings['s3.region'] ?? 'us-west-2',
      credentials: { accessKeyId, secretAccessKey },
      forcePathStyle: settings['s3.path.style.access.enabled']?.trim().toLowerCase() !== 'false',
      defaultsMode: 'legacy',
      requestHandler: { requestTimeout: REQUEST_TIMEOUT_MS, throwOnRequestTimeout: true },
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
    }))
  }
  const listObjects = async (): Promise<readonly StoredFile[]> => {
    const s3 = await connect()
    const objects: StoredFile[] = []
    let ContinuationToken: string | undefined
    do {
      const page = await s3.listObjectsV2({ Bucket, Prefix: directory, ContinuationToken })
      for (const { Key = '', ETag = '' } of page.Contents ?? [])
        objects.push({ path: Key, version: ETag })
      ContinuationToken = page.NextContinuationToken
    } while (ContinuationToken !== undefined)
    return objects
  }
  const download = async (Key: string): Promise<Buffer> => {
    const { Body } = await (await connect()).getObject({ Bucket, Key })
    return Buffer.from((await Body?.transformToByteArray()) ?? [])
  }
  const files = new StoredFiles(download, settings['format.bytearray.separator'])
  const isData = ({ path }: StoredFile): boolean => !/\+\d+\.(?:keys|headers)\./.test(path)
  return {
    changes: { 'topics.dir': directory },
    description: `the objects below ${directory} in the bucket ${Bucket} of ${new URL(endpoint).host}`,
    sink: {
      name: 'the bucket',
      list: async () => files.entriesOf((await listObjects()).filter(isData)),
    },
    remove: async () => {
      const [s3, objects] = [await connect(), [...(await listObjects())]]
      while (objects.length > 0) {
        const some = objects.splice(0, PARALLEL_DELETES)
        await Promise.all(some.map(({ path }) => s3.deleteObject({ Bucket, Key: path })))
      }
      s3.destroy()
      client = null
    },
  }
}

export function hdfsSink(plan: SystemPlan): ExternalSystem {
  const { settings, scratch } = plan
  const setting = (settings['store.url'] ?? '') === '' ? 'hdfs.url' : 'store.url'
  const address = parseHdfsUrl(settings[setting]?.trim() ?? '')
  if (address === null) throw new ConfigError(`${setting}: expected a URL such as hdfs://HOST:8020`)
  const url = `${address.origin.replace('https', 'swebhdfs').replace('http', 'webhdfs')}${address.root}`
  const data = childOf(settings['topics.dir'] ?? 'topics', scratch)
  const logs = childOf(settings['logs.dir'] ?? 'logs', scratch)
  const hdfs = new WebHdfs(address, new AbortController().signal)
  const listFiles = async (directory: string): Promise<readonly StoredFile[]> => {
    const entries = (await hdfs.list(directory)).filter(({ name }) => name !== '+tmp')
    const all = entries.map(async ({ name, isDirectory }) => {
      const path = `${directory}/${name}`
      return isDirectory ? await listFiles(path) : [{ path, version: '' }]
    })
    return (await Promise.all(all)).flat()
  }
  const download = (path: string): Promise<Buffer> => downloadFromHdfs(address, path)
  let files = new StoredFiles(download)
  return {
    changes: { ...timersOf(plan), [setting]: url },
    address: setting,
    isExactlyOnce: true,
    scratch: () => ({
      changes: { ...without(settings, /^hive\./), 'topics.dir': data, 'logs.dir': logs },
      description: `the directories ${data} and ${logs} in ${url}`,
      sink: { name: 'HDFS', list: async () => files.entriesOf(await listFiles(data)) },
      remove: async () => {
        // The next run has files with the same names.
        files = new StoredFiles(download)
        await Promise.all([hdfs.remove(data), hdfs.remove(logs)])
      },
    }),
  }
}

/** The NameNode redirects to a DataNode, without escaping every character of the path. */
async function downloadFromHdfs({ origin, root }: HdfsAddress, path: string): Promise<Buffer> {
  const segments = `${root}/${path}`.split('/').filter(Boolean)
  const target = `/webhdfs/v1/${segments.map(encodeURIComponent).join('/')}`
  const get = (server: string, query: string): Promise<Response> =>
    fetch(server + target + query, {
      redirect: 'manual',
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    })
  let response = await get(origin, `?op=OPEN&user.name=${encodeURIComponent(findUserName())}`)
  const location = URL.parse(response.headers.get('location') ?? '')
  if (location !== null) response = await get(location.origin, location.search)
  if (response.ok) return Buffer.from(await response.arrayBuffer())
  throw hookError(`WebHDFS rejected OPEN of ${path} with status ${response.status}`)
}

function timersOf({ settings, isFinite }: SystemPlan): Changes {
  return capped(settings, { 'flush.size': isFinite ? 1 : FILE_RECORDS, 'retry.backoff.ms': 300 })
}

function childOf(directory: string, name: string): string {
  const parent = directory.trim().replace(/\/+$/, '')
  return parent === '' ? name : `${parent}/${name}`
}
