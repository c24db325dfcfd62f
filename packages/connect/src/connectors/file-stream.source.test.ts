import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { sourceContext } from '../define/context.ts'
import { fileStreamSource } from './file-stream.ts'

it('names a missing file in its status', async () => {
  const file = join(temporaryDirectory(onTestFinished), 'app.log')
  const reportWait = vi.fn()
  const task = await fileStreamSource.startTask({ file, topic: 'lines' }, { ...sourceContext(), reportWait })
  onTestFinished(() => task.stop?.())
  expect(await task.poll()).toEqual([])
  expect(reportWait).toHaveBeenLastCalledWith(`the file ${file} does not exist`)
  writeFileSync(file, '')
  expect(await task.poll()).toEqual([])
  expect(reportWait).toHaveBeenLastCalledWith(null)
  rmSync(file)
  await task.poll()
  expect(reportWait).toHaveBeenLastCalledWith(`the file ${file} does not exist`)
})
