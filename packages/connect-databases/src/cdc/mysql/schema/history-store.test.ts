import { join } from 'node:path'
import { sourceContext } from '@ottla/connect'
import { NodeDisk } from '@ottla/platform/node'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { settingsOf } from '../../../testing/fixtures.ts'
import { binlogSettings, FILE_HISTORY } from '../binlog-settings.ts'
import { openHistoryStore } from './history-store.ts'

it('makes the name of a history file durable before an offset can rely on it', async () => {
  const directory = temporaryDirectory(onTestFinished)
  const syncDirectory = vi.spyOn(NodeDisk.prototype, 'syncDirectory')
  onTestFinished(() => syncDirectory.mockRestore())
  const settings = {
    'schema.history.internal': FILE_HISTORY,
    'schema.history.internal.file.filename': join(directory, 'history.dat'),
  }
  const store = openHistoryStore(settingsOf(binlogSettings, settings), sourceContext())
  for await (const record of store.read()) expect.unreachable(record)
  expect(syncDirectory).toHaveBeenCalledWith(directory)
})
