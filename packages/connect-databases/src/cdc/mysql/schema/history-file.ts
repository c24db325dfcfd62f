/** A schema history in a local file, with one record on each line. */

import { type FileHandle, mkdir, open, truncate } from 'node:fs/promises'
import { dirname } from 'node:path'
import { ConnectError } from '@ottla/connect'
import { syncPath } from '@ottla/platform/internal/sync-path'
import { NodeDisk } from '@ottla/platform/node'

const LINE_FEED = 10

/** Yields the records. A file that does not exist yet is created, with its directory. */
export async function* readHistoryFile(path: string): AsyncIterable<string> {
  await mkdir(dirname(path), { recursive: true })
  await using file = await open(path, 'a+')
  // Offsets will rely on these records, which a killed worker may not have synced.
  await file.sync()
  await syncPath(new NodeDisk(), path)
  const isEnded = await endsWithLine(file)
  let previous = ''
  for await (const line of file.readLines({ start: 0, autoClose: false })) {
    if (previous !== '') yield previous
    previous = line
  }
  if (previous === '') return
  // Only a person knows whether the stored offset is past such a record.
  if (!isEnded && !isJson(previous)) {
    throw new ConnectError(
      `the file ${path} ends in the middle of a record. If a power loss or a kill interrupted the connector's write, remove the last line. If the file is an incomplete copy, restore it whole`,
    )
  }
  yield previous
}

/** Appends all records or none, so that the task can continue after a full disk. */
export async function appendToHistoryFile(path: string, records: readonly string[]): Promise<void> {
  await using file = await open(path, 'a+')
  const { size } = await file.stat()
  const lines = (await endsWithLine(file)) ? records : ['', ...records]
  try {
    await file.appendFile(lines.map((line) => `${line}\n`).join(''))
    await file.sync()
  } catch (error) {
    // Windows cannot truncate a file through a handle for appending.
    await truncate(path, size)
    throw error
  }
}

async function endsWithLine(file: FileHandle): Promise<boolean> {
  const { size } = await file.stat()
  return size === 0 || (await file.read(Buffer.alloc(1), 0, 1, size - 1)).buffer[0] === LINE_FEED
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}
