import { join } from 'node:path'
import { NodeDisk } from '@ottla/platform/node'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { sinkContext } from '../define/context.ts'
import { fileStreamSink } from './file-stream.ts'

it('makes the name of its file durable before it can commit an offset', async () => {
  const directory = temporaryDirectory(onTestFinished)
  const syncDirectory = vi.spyOn(NodeDisk.prototype, 'syncDirectory')
  onTestFinished(() => syncDirectory.mockRestore())
  const task = await fileStreamSink.startTask({ file: join(directory, 'orders.txt') }, sinkContext())
  await task.stop?.()
  expect(syncDirectory).toHaveBeenCalledWith(directory)
})
