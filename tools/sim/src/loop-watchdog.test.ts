// @module-tag sim
import { expect, it, onTestFinished } from 'vitest'
import { WATCHDOG_SCRIPT } from './loop-watchdog.ts'
import { WorkerProcess } from './sweep/worker-process.ts'

const WORKER = `process.on('message', async ({ workload, seed }) => {
  const { Worker } = require('node:worker_threads')
  new Worker(${JSON.stringify(WATCHDOG_SCRIPT)}, { eval: true, workerData: 100 }).postMessage(workload + ' ' + seed)
  for (;;) await null
})`

it('fails a seed that loops without yielding to the event loop, and names it', async () => {
  const worker = new WorkerProcess(['--eval', WORKER])
  onTestFinished(() => worker.close())
  expect((await worker.run('storage', 7)).failure).toMatch(/storage 7 failed: .* endless loop/)
})
