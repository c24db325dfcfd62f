import { closeSync, fsyncSync, openSync, readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { BrokerProcess } from '@ottla/rig'

const POSIX_FADV_DONTNEED = 4

/** Removes the segments of one topic from the page cache. Other files stay cached. */
export function evictTopic({ folder }: BrokerProcess, topic: string): void {
  const koffi = createRequire(import.meta.url)('koffi') as typeof import('koffi')
  const advise = koffi.load('libc.so.6').func('int posix_fadvise(int fd, int64_t offset, int64_t length, int advice)')
  const logDirectory = join(folder, 'data')
  for (const partition of readdirSync(logDirectory).filter((name) => name.startsWith(topic))) {
    for (const segment of readdirSync(join(logDirectory, partition)).filter((name) => name.endsWith('.log'))) {
      const fd = openSync(join(logDirectory, partition, segment), 'r')
      // The kernel evicts only pages that have been written to the disk.
      fsyncSync(fd)
      const errno = advise(fd, 0, 0, POSIX_FADV_DONTNEED)
      closeSync(fd)
      if (errno !== 0) throw new Error(`posix_fadvise failed with errno ${errno} for ${partition}/${segment}`)
    }
  }
}

/** Returns the number of bytes that a process has read from disks, which excludes reads from the page cache. */
export function countDiskReadBytes({ pid }: BrokerProcess): number {
  return Number(/^read_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))![1])
}
