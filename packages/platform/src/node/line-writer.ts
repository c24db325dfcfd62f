import { mkdirSync, openSync, writeSync } from 'node:fs'
import { dirname } from 'node:path'

export interface LineWriter {
  write(line: string): unknown
}

const FULL_PIPE_WAIT_MS = 10

/**
 * Writes synchronously to a file descriptor, or appends to a file, whose directory it creates. `pino.destination` is
 * not used, because it throws if the disk is full.
 */
export function openLineWriter(destination: number | string): LineWriter {
  if (typeof destination === 'string') mkdirSync(dirname(destination), { recursive: true })
  const descriptor = typeof destination === 'string' ? openSync(destination, 'a') : destination
  return { write: (line) => writeAll(descriptor, Buffer.from(line)) }
}

function writeAll(descriptor: number, bytes: Buffer): void {
  for (let position = 0; position < bytes.length;) {
    try {
      position += writeSync(descriptor, bytes, position)
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      // The pipe's reader has exited or the disk or quota is full. Drop the line: there is nowhere to report this,
      // and the process must continue.
      if (code === 'EPIPE' || code === 'ENOSPC' || code === 'EDQUOT' || code === 'EFBIG') return
      if (code !== 'EAGAIN' && code !== 'EBUSY') throw error
      // A non-blocking pipe is full until its reader catches up.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FULL_PIPE_WAIT_MS)
    }
  }
}
