/** The version that built-in plugins report: the Apache Kafka release that they match. */
export const CONNECT_VERSION = '4.4.0'
