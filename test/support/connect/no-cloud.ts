// Import this before a cloud SDK. Without these variables, the SDKs contact metadata services, and
// snowflake-sdk does so as soon as it is imported. Child processes inherit them.
Object.assign(process.env, {
  SNOWFLAKE_DISABLE_PLATFORM_DETECTION: 'true',
  SNOWFLAKE_DISABLE_MINICORE: 'true',
  SF_TELEMETRY_DISABLE_CONNECTION_SHAPE: 'true',
  SF_OCSP_RESPONSE_CACHE_SERVER_ENABLED: 'false',
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_ACCESS_KEY_ID: 'dummy-user',
  AWS_SECRET_ACCESS_KEY: 'dummy-secret',
  METADATA_SERVER_DETECTION: 'none',
})
