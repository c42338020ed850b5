import { WORKER_SCRIPT_ID } from '../../../dashboard/model/index.ts'
import { unpack } from '../../../dashboard/app/index.ts'

const packed = document.getElementById(WORKER_SCRIPT_ID)?.textContent
const script = packed ? await unpack(packed).arrayBuffer() : ''

/** Starts the worker whose script is in the page. It handles `WorkerCall` messages. */
export function startWorker(): Worker {
  return new Worker(URL.createObjectURL(new Blob([script], { type: 'text/javascript' })))
}
