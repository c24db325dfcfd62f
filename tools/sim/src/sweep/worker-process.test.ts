// @module-tag sim
import { expect, it, onTestFinished } from 'vitest'
import { WorkerProcess } from './worker-process.ts'

const WORKER = `process.on('message', ({ seed }) => {
  if (seed === 2) throw new Error('assertion in seed ' + seed)
  process.send({ cpuMs: seed })
})`

it('reports a seed that crashes the worker process as failed, and runs the next seed in a new process', async () => {
  const worker = new WorkerProcess(['--eval', WORKER])
  onTestFinished(() => worker.close())
  expect(await worker.run('cluster', 1)).toEqual({ cpuMs: 1 })
  expect((await worker.run('cluster', 2)).failure).toMatch(/exit code 1[\s\S]*assertion in seed 2/)
  expect(await worker.run('cluster', 3)).toEqual({ cpuMs: 3 })
})
