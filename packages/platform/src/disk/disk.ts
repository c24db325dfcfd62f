import type { Socket } from '../network.ts'

/**
 * The file system interface.
 *
 * Code may rely only on the following after a machine crash:
 * - File contents are durable if they were written before a `sync` of that file that resolved. Later writes may be
 *   complete, torn (any subset of their sectors) or lost. The file may have grown and read as zeros.
 * - A create, rename or remove is durable after `syncDirectory` of the parent directory. Before that, the old name, the
 *   new name or neither may exist. A rename over an existing file is atomic.
 *
 * A process crash (kill -9) loses nothing that a resolved call has written.
 *
 * Every failure is a `DiskError`, whose `kind` classifies it.
 */
export interface Disk {
  /** The process's limit on open files and sockets, or `undefined` if it is unknown. */
  readonly openFilesMax?: number | undefined
  /** How many calls other than syncs can run at once in this process. A call that hangs keeps its thread. */
  readonly threadCount?: number
  /** Returns a view of the same files whose syncs wait for no other view's. */
  withOwnSyncs?(): Disk
  /** Opens a file. The mode `create` creates an empty file if none exists. */
  open(path: string, mode: OpenMode): Promise<DiskFile>
  /** Reads the entire content of a small file. */
  readFile(path: string): Promise<Uint8Array>
  /** Lists the entries of a directory, sorted by name. */
  list(path: string): Promise<DirectoryEntry[]>
  /** Creates a directory and its missing parents. Succeeds if the directory exists. */
  makeDirectory(path: string): Promise<void>
  /**
   * Renames a file or directory atomically, replacing any file at `to`. On Windows it fails with `denied` if the file at
   * `to` is open, or if `from` is a directory with an open file.
   */
  rename(from: string, to: string): Promise<void>
  /**
   * Creates a small file with synced content, in one atomic step that fails with `exists` if the name is taken. A crash
   * may leave a draft whose path starts with `path`.
   */
  createExclusively?(path: string, bytes: Uint8Array): Promise<void>
  /** Removes a file, or a directory recursively. Succeeds if the path does not exist. */
  remove(path: string): Promise<void>
  /**
   * Removes a directory if it is empty, in one atomic step, and returns whether it did. A disk without this method keeps
   * its empty directories.
   */
  removeEmptyDirectory?(path: string): Promise<boolean>
  /** Returns the status of a path, or `undefined` if the path does not exist. */
  stat(path: string): Promise<FileStatus | undefined>
  /** Whether an existing file with a lower-case name is also found in upper case, as is usual on macOS and Windows. */
  ignoresCase?(path: string): Promise<boolean>
  /**
   * Returns the file that a symbolic link names, which need not exist. Call it before replacing a user's file, because a
   * rename replaces the link instead. A disk without links lacks it.
   */
  followLinks?(path: string): Promise<string>
  /** Makes creations, renames and removals in the directory durable. */
  syncDirectory(path: string): Promise<void>
  /**
   * Replaces a small file atomically: writes `PATH.tmp`, syncs it and renames it. This method is optional: a `Disk`
   * implements it only if that is cheaper than performing the steps as five separate calls.
   */
  readonly replace?: ((path: string, bytes: Uint8Array) => Promise<void>) | undefined
  /**
   * Writes a small file in place and syncs its content. A crash meanwhile may leave it partly written. Like `replace`,
   * this method is optional.
   */
  readonly overwrite?: ((path: string, bytes: Uint8Array) => Promise<void>) | undefined
  /** Total and free bytes of the volume that holds `path`. */
  space(path: string): Promise<{ totalBytes: number; usableBytes: number }>
}

export type OpenMode = 'read' | 'read-write' | 'create'

export interface DirectoryEntry {
  name: string
  kind: 'file' | 'directory'
}

export interface FileStatus {
  kind: 'file' | 'directory'
  sizeBytes: number
  modifiedMs: number
}

export interface DiskFile {
  readonly path: string
  /**
   * Reads into `target` from `position`. Returns the number of bytes read, which is short only at the end of the file.
   */
  read(target: Uint8Array, position: number): Promise<number>
  /**
   * Reads synchronously on the calling thread. Use it only for a few bytes that are probably in the page cache, such as
   * an index page or a batch header: a cold read blocks every connection of the broker.
   */
  readNow(target: Uint8Array, position: number): number
  /**
   * Whether the byte range is in the page cache. False or absent if the operating system cannot report that. A short gap
   * inside a long range may go unnoticed.
   */
  isCached?(position: number, sizeBytes: number): boolean
  /**
   * Sends a range that `isCached` has confirmed to a socket, without copying. Returns the number of bytes sent, which
   * may be 0 for any reason. The caller sends the rest with ordinary reads and writes, which also report any error.
   */
  sendNow?(socket: Socket, position: number, sizeBytes: number): number
  /** Writes the buffers consecutively from `position`, and resolves when all bytes are written. */
  write(buffers: readonly Uint8Array[], position: number): Promise<void>
  /**
   * Writes the buffers on the calling thread if that is unlikely to block it, and returns whether all bytes were written.
   * If it returns false, for any reason, the caller passes the same arguments to `write`, which also reports any error.
   */
  writeNow?(buffers: readonly Uint8Array[], position: number): boolean
  /**
   * Makes earlier writes durable, without blocking reads. Never retry a failed `sync`: the operating system may have
   * dropped the dirty pages.
   */
  sync(): Promise<void>
  truncate(sizeBytes: number): Promise<void>
  sizeBytes(): Promise<number>
  /** Closes the file. Idempotent. */
  close(): Promise<void>
}

export type DiskErrorKind =
  'not-found' | 'exists' | 'is-directory' | 'not-directory' | 'denied' | 'full' | 'too-many-files' | 'io' | 'closed'

/** A failed disk operation. `cause` holds the operating system's error. */
export class DiskError extends Error {
  readonly kind: DiskErrorKind
  readonly operation: string
  readonly path: string

  constructor(kind: DiskErrorKind, details: { operation: string; path: string; cause?: unknown }) {
    super(`${details.operation} ${details.path}: ${kind}`, { cause: details.cause })
    this.name = 'DiskError'
    this.kind = kind
    this.operation = details.operation
    this.path = details.path
  }
}

/** Up to this size, `DiskFile.writeNow` takes no more of the calling thread's time than a hand-off to another thread. */
export const SMALL_WRITE_BYTES_MAX = 128 * 1024
