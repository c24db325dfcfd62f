import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { open as openFile } from 'node:fs/promises'
import { join } from 'node:path'
import { sourceContext } from '@ottla/connect'
import { NodeDisk } from '@ottla/platform/node'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { settingsOf } from '../../../testing/fixtures.ts'
import { binlogSettings, FILE_HISTORY } from '../binlog-settings.ts'
import { type HistoryStore, openHistoryStore } from './history-store.ts'

function open(path: string) {
  const settings = { 'schema.history.internal': FILE_HISTORY, 'schema.history.internal.file.filename': path }
  return openHistoryStore(settingsOf(binlogSettings, settings), sourceContext())
}

async function readAll(store: HistoryStore) {
  const records: string[] = []
  for await (const record of store.read()) records.push(record)
  return records
}

it('makes the name of a history file durable before an offset can rely on it', async () => {
  const directory = temporaryDirectory(onTestFinished)
  const syncDirectory = vi.spyOn(NodeDisk.prototype, 'syncDirectory')
  onTestFinished(() => syncDirectory.mockRestore())
  expect(await readAll(open(join(directory, 'history.dat')))).toEqual([])
  expect(syncDirectory).toHaveBeenCalledWith(directory)
})

it('creates the directory of a history file', async () => {
  const store = open(join(temporaryDirectory(onTestFinished), 'data', 'shop', 'history.dat'))
  expect(await readAll(store)).toEqual([])
  await store.append(['{}'])
  expect(await readAll(store)).toEqual(['{}'])
})

it('leaves nothing of an append that has failed halfway', async () => {
  const path = join(temporaryDirectory(onTestFinished), 'history.dat')
  const store = open(path)
  await store.append(['{"ddl":"é"}'])
  await using handle = await openFile(path)
  const spy = vi.spyOn(Object.getPrototypeOf(handle), 'appendFile').mockImplementationOnce(async () => {
    appendFileSync(path, '{"dd')
    throw new Error('no space left on device')
  })
  onTestFinished(() => spy.mockRestore())
  await expect(store.append(['{"ddl":"ü"}'])).rejects.toThrow('no space')
  await store.append(['{"ddl":"ß"}'])
  expect(await readAll(store)).toEqual(['{"ddl":"é"}', '{"ddl":"ß"}'])
})

it('appends after a last record without a line ending', async () => {
  const path = join(temporaryDirectory(onTestFinished), 'history.dat')
  writeFileSync(path, '{"ddl":"é"}')
  const store = open(path)
  await store.append(['{"ddl":"ß"}'])
  expect(await readAll(store)).toEqual(['{"ddl":"é"}', '{"ddl":"ß"}'])
})

it('keeps an incomplete last line, which an offset may be past, and says what to do', async () => {
  const path = join(temporaryDirectory(onTestFinished), 'history.dat')
  writeFileSync(path, '{}\n{"dd')
  await expect(readAll(open(path))).rejects.toThrow(/ends in the middle of a record.*power loss.*copy/)
  expect(readFileSync(path, 'utf8')).toBe('{}\n{"dd')
})
