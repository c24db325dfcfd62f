import { batches } from '@ottla/protocol/record'
import type { LogEnvironment } from '../environment.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import { joinPath } from '../files/disk-layout.ts'
import { parseTruncatedFileName, truncatedFileName } from '../files/truncated-files.ts'
import type { LocalLog } from './local-log.ts'

const READ_BYTES = 1024 * 1024

type Source = Pick<LocalLog, 'topic' | 'partition' | 'directory' | 'read'>

/**
 * Copies the batches between two offsets into a synced `.truncated` file, and returns its name. Unlike a truncation, which
 * keeps what fits, it copies all of them or rejects with a `StorageError` and leaves no file.
 */
export async function copyAside(environment: LogEnvironment, log: Source, from: number, to: number): Promise<string> {
  const { disk, clock, config } = environment
  const { topic, partition, directory } = log
  const name = truncatedFileName({ topic, partition, timeMs: clock.now(), baseOffset: from, isCommitted: true })
  const path = joinPath(directory, name)
  try {
    const keptBytes = await sizeOfCommittedFiles(environment, directory)
    // Retention would delete a file beyond its limit, and the copy must not be what fills the disk.
    const retainedBytes = (config.truncatedRetentionBytes ?? 0) - keptBytes
    const bytesMax = Math.min(retainedBytes, (await disk.space(directory)).usableBytes / 2)
    const file = await disk.open(path, 'create')
    try {
      let position = 0
      for await (const bytes of readRange(log, from, to)) {
        if (position + bytes.length > bytesMax) {
          const limit = bytesMax === retainedBytes ? 'log.truncated.retention.bytes' : 'half of the free space'
          throw new StorageError('full', `the records of ${topic}-${partition} do not fit into ${limit}`)
        }
        await file.write([bytes], position)
        position += bytes.length
      }
      await file.sync()
    } finally {
      await file.close()
    }
    await disk.syncDirectory(directory)
    return name
  } catch (error) {
    const failure = storageErrorOf(error, `write ${path}`)
    await disk.remove(path).catch((cause: unknown) => {
      environment.logger.warn({ path, error: cause }, 'an incomplete copy of records cannot be deleted')
    })
    throw failure
  }
}

async function sizeOfCommittedFiles({ disk }: LogEnvironment, directory: string): Promise<number> {
  let sizeBytes = 0
  for (const { name } of await disk.list(directory)) {
    if (parseTruncatedFileName(name)?.isCommitted)
      sizeBytes += (await disk.stat(joinPath(directory, name)))?.sizeBytes ?? 0
  }
  return sizeBytes
}

async function* readRange(log: Source, from: number, to: number): AsyncGenerator<Uint8Array> {
  for (let offset = from; offset < to;) {
    const read = await log.read({ offset, maxBytes: READ_BYTES, minOneBatch: true, upTo: 'log-end' })
    if (read.errorName !== 'NONE' || read.sizeBytes === 0)
      throw new StorageError(
        'io',
        `offset ${offset} of ${log.topic}-${log.partition} cannot be read: ${read.errorName}`,
      )
    const bytes = Buffer.concat(read.chunks)
    read.release()
    let sizeBytes = 0
    for (const batch of batches(bytes)) {
      if (offset >= to) break
      sizeBytes += batch.sizeBytes
      offset = batch.lastOffset + 1
    }
    yield bytes.subarray(0, sizeBytes)
  }
}
