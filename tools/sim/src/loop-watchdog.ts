import { Worker } from 'node:worker_threads'

const BLOCKED_CPU_MS_MAX = 60_000

/** The watchdog thread. It counts CPU time, so that a busy machine or a suspended process does not trigger it. */
export const WATCHDOG_SCRIPT = `
const { parentPort, workerData: limitMs } = require('node:worker_threads')
const cpuMs = () => process.cpuUsage().user / 1000
let run = null
let sinceMs = 0
parentPort.on('message', (name) => {
  run = name
  sinceMs = cpuMs()
})
setInterval(() => {
  if (run === null || cpuMs() - sinceMs < limitMs) return
  const problem = 'it has blocked the event loop for ' + limitMs + ' ms of CPU time, probably in an endless loop'
  require('node:fs').writeSync(2, run + ' failed: ' + problem + '\\n')
  process.kill(process.pid, 'SIGKILL')
}, limitMs / 10)
`

let watchdog: Worker | undefined

/**
 * Ends the process with a message if a run blocks the event loop. The limits of a simulated world are checked between
 * events, so only another thread can notice a loop within one. Returns a function that ends the watch.
 */
export function watchForLoop(run: string): () => void {
  watchdog ??= new Worker(WATCHDOG_SCRIPT, { eval: true, execArgv: [], workerData: BLOCKED_CPU_MS_MAX })
  const thread = watchdog
  thread.unref()
  thread.postMessage(run)
  const heartbeat = setInterval(() => thread.postMessage(run), 1_000).unref()
  return () => {
    clearInterval(heartbeat)
    thread.postMessage(null)
  }
}
