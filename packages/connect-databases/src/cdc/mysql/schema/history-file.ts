/** A schema history in a local file, with one record on each line. */

import { type FileHandle, mkdir, open, truncate } from 'node:fs/promises'
import { dirname } from 'node:path'
import { syncPath } from '@ottla/platform/internal/sync-path'
import { NodeDisk } from '@ottla/platform/node'

const LINE_FEED = 10

/** Yields the records. A file that does not exist yet is created, with its directory. */
export async function* readHistoryFile(path: string): AsyncIterable<string> {
  await mkdir(dirname(path), { recursive: true })
  await repairLastLine(path)
  await using file = await open(path, 'a+')
  // Offsets will rely on these records, which a killed worker may not have synced.
  await file.sync()
  await syncPath(new NodeDisk(), path)
  for await (const line of file.readLines({ start: 0, autoClose: false })) if (line !== '') yield line
}

export async function appendToHistoryFile(path: string, records: readonly string[]): Promise<void> {
  await using file = await open(path, 'a')
  await file.appendFile(records.map((record) => `${record}\n`).join(''))
  await file.sync()
}

/**
 * Removes a record that a full disk or a power loss has cut short. No offset is past it, because its append never
 * finished, so the binlog delivers its statement again. A record that lacks only its line ending gets one.
 */
async function repairLastLine(path: string): Promise<void> {
  await using file = await open(path, 'a+')
  if (await endsWithLine(file)) return
  const bytes = await file.readFile()
  const start = bytes.lastIndexOf(LINE_FEED) + 1
  const text = bytes.toString('utf8', start)
  // Other text is not from an append, and is reported when it is parsed.
  if (!text.startsWith('{') && !text.startsWith('\0')) return
  if (isJson(text)) await file.appendFile('\n')
  // Windows cannot truncate a file through a handle for appending.
  else await truncate(path, start)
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
