import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { sourceContext } from '../define/context.ts'
import { fileStreamSource } from './file-stream.ts'

it.each(['truncated', 'replaced'])('reports a file that is %s, once', async (way) => {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-rotation-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'app.log')
  writeFileSync(file, 'one\ntwo\n')
  const reportGap = vi.fn()
  const task = await fileStreamSource.startTask({ file, topic: 'lines' }, sourceContext({ reportGap }))
  expect(await task.poll()).toHaveLength(2)
  if (way === 'replaced') renameSync(file, `${file}.1`)
  await task.poll()
  expect(reportGap).not.toHaveBeenCalled()
  writeFileSync(file, 'new\n')
  for (const _ of [1, 2]) await task.poll()
  await task.stop?.()
  expect(reportGap.mock.calls).toEqual([[expect.objectContaining({ code: 'ROWS_MAYBE_SKIPPED', subject: file })]])
})
