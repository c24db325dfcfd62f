import { writeFileSync } from 'node:fs'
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

it('continues after an append that was cut short at any byte', async () => {
  const path = join(temporaryDirectory(onTestFinished), 'history.dat')
  const [first, second, third] = ['{"ddl":"é"}', '{"ddl":"ü"}', '{"ddl":"ß"}']
  const bytes = Buffer.from(`${first}\n${second}\n`)
  for (let size = 0; size <= bytes.length; size += 1) {
    writeFileSync(path, bytes.subarray(0, size))
    const whole = [first, second].filter((record) => bytes.subarray(0, size).includes(record))
    const store = open(path)
    expect(await readAll(store)).toEqual(whole)
    await store.append([third])
    expect(await readAll(store)).toEqual([...whole, third])
  }
})

it('leaves a last line alone that does not start like a record', async () => {
  const path = join(temporaryDirectory(onTestFinished), 'notes.txt')
  writeFileSync(path, 'not a history')
  expect(await readAll(open(path))).toEqual(['not a history'])
})
