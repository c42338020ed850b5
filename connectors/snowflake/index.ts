// Sessions and settings, for code that reads the tables of a Snowflake sink.
export type { SnowflakeConnection, Driver } from './driver-types.ts'
export { driverEnvironment, SnowflakeSession, SnowflakeError } from './session.ts'
export { readVersion3, readVersion4 } from './snowflake-settings.ts'
export { loginOf } from './snowflake-task.ts'
