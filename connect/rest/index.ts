export { HttpInterWorkerClient } from './http-inter-worker-client.ts'
export { RestServer } from './rest-server.ts'
