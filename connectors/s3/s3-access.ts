// Decides which server the S3 sink contacts, and keeps a fixture away from Amazon.
import { ConnectError, type PluginMode } from '../../connect/api/index.ts'
import type { S3Values } from './s3-settings.ts'

const AMAZON_HOST = /(?:^|\.)(?:amazonaws\.com(?:\.cn)?|amazonaws\.eu|aws)\.?$/
const OPT_IN =
  'To allow that, use the option connect.allowAws, the flag --connect-allow-aws or the worker setting kafkette.allow.aws=true.'

/** The SDK finds the members that are left out, and may contact Amazon to do so. */
export interface S3Access {
  readonly endpoint?: string
  readonly credentials?: {
    readonly accessKeyId: string
    readonly secretAccessKey: string
    readonly sessionToken?: string
  }
}

/** Throws `ConnectError` if the sink would contact Amazon and the worker does not allow that. */
export function accessOf(values: S3Values, mode: PluginMode, env: NodeJS.ProcessEnv): S3Access {
  const { 'aws.access.key.id': accessKeyId, 'store.url': url } = values
  const secretAccessKey = values['aws.secret.access.key'] ?? ''
  const own: S3Access = {
    ...(url && { endpoint: url }),
    ...(accessKeyId !== '' && { credentials: { accessKeyId, secretAccessKey } }),
  }
  if (mode.allowsAws === true) return own
  const endpoint = own.endpoint ?? (env.AWS_ENDPOINT_URL_S3 || env.AWS_ENDPOINT_URL)
  if (!endpoint) {
    throw new ConnectError(`store.url is not set, so the sink would contact Amazon S3. ${OPT_IN}`)
  }
  if (AMAZON_HOST.test(URL.parse(endpoint)?.hostname ?? '')) {
    throw new ConnectError(`The sink would contact Amazon at ${endpoint}. ${OPT_IN}`)
  }
  return { endpoint, credentials: own.credentials ?? credentialsIn(env) }
}

function credentialsIn(env: NodeJS.ProcessEnv): S3Access['credentials'] {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = env
  if (accessKeyId && secretAccessKey) {
    return { accessKeyId, secretAccessKey, sessionToken: env.AWS_SESSION_TOKEN || undefined }
  }
  throw new ConnectError(
    `Neither aws.access.key.id nor AWS_ACCESS_KEY_ID is set, so the AWS SDK may ask Amazon for credentials. ${OPT_IN}`,
  )
}
