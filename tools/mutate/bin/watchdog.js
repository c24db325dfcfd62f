/**
 * Runs before each test file, in its process. A mutation may cause an infinite loop that vitest cannot interrupt, so a
 * worker thread kills the process.
 */
import { Worker } from 'node:worker_threads'
import { afterAll, inject } from 'vitest'

const watch = `
  const { limitMs, limitBytes } = require('node:worker_threads').workerData
  const startedMs = performance.now()
  setInterval(() => {
    const isOver = performance.now() - startedMs > limitMs || process.memoryUsage.rss() > limitBytes
    if (isOver) process.kill(process.pid, 'SIGKILL')
  }, 100)
`
const limits = { limitMs: inject('limitMs'), limitBytes: 2 * 1024 ** 3 }
const thread = new Worker(watch, { eval: true, execArgv: [], workerData: limits })
thread.unref()
afterAll(() => thread.terminate())
