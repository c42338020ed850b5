// A worker loads these plugins when plugin.path includes this package.
export { weatherSource } from './weather-source.ts'
export { warningSink } from './warning-sink.ts'
