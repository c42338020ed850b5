// Connections to the databases. Each loads its driver on first use.
export type { DatabaseAddress } from './database-address.ts'
export { createMongoClient } from './mongodb.ts'
export { connectMysql } from './mysql.ts'
export { connectPostgres } from './postgres.ts'
