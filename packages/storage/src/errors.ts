import { DiskError } from '@ottla/platform'
import type { ErrorName } from '@ottla/protocol'

/**
 * The kinds of storage failure:
 *
 * - `full`: the volume has no space. A retry may succeed.
 * - `too-many-files`: no file descriptor became available. A retry may succeed.
 * - `io`: the disk failed, and the log is offline until a restart.
 * - `corrupt`: a file has content that neither Ottla nor Kafka would write.
 * - `wrong-cluster`, `wrong-node`, `not-formatted`, `duplicate-directory`: the log directory does not belong to this
 *   broker, or is not unique.
 * - `offline`: the log or its directory failed earlier, or is closed.
 */
export type StorageErrorKind =
  | 'full'
  | 'too-many-files'
  | 'io'
  | 'corrupt'
  | 'wrong-cluster'
  | 'wrong-node'
  | 'not-formatted'
  | 'duplicate-directory'
  | 'offline'

export class StorageError extends Error {
  readonly kind: StorageErrorKind
  /**
   * What an operator can do about the error, for logging. Absent if the message already says so or there is no general
   * advice.
   */
  readonly remedy?: string

  constructor(kind: StorageErrorKind, message: string, options?: { cause?: unknown }) {
    super(message, options)
    this.name = 'StorageError'
    this.kind = kind
    const { remedy } = messagesByKind[kind]
    if (remedy !== undefined) this.remedy = remedy
  }

  /** The message for clients, which must not see the broker's paths. */
  get clientMessage(): string {
    return messagesByKind[this.kind].clientMessage
  }

  /** Whether the error is a transient shortage of disk space or file descriptors. */
  get isTransient(): boolean {
    return this.kind === 'full' || this.kind === 'too-many-files'
  }

  /** @deprecated Use `clientMessage`. */
  get told(): string {
    return this.clientMessage
  }

  /** @deprecated Use `isTransient`. */
  get isPassing(): boolean {
    return this.isTransient
  }
}

const messagesByKind: Readonly<Record<StorageErrorKind, { readonly clientMessage: string; readonly remedy?: string }>> =
  {
    full: {
      clientMessage: 'the disk of the broker is full',
      remedy: 'free disk space, or lower retention.ms or retention.bytes; writes resume automatically',
    },
    'too-many-files': {
      clientMessage: 'the broker has run out of file descriptors',
      remedy: 'raise the open file limit (ulimit -n) and restart the broker',
    },
    io: {
      clientMessage: 'the disk of the broker has failed',
      remedy: 'check the disk and the permissions of the log directory, then restart the broker',
    },
    corrupt: { clientMessage: 'files of the broker are damaged' },
    'wrong-cluster': { clientMessage: "the broker's log directory belongs to another cluster" },
    'wrong-node': { clientMessage: "the broker's log directory belongs to another node" },
    'not-formatted': { clientMessage: "the broker's log directory is not formatted" },
    'duplicate-directory': { clientMessage: "two of the broker's log directories have the same id" },
    offline: { clientMessage: 'the log is offline at the broker' },
  }

/** Maps each kind of storage failure to its Kafka error code. */
export const storageErrorNames: Readonly<Record<StorageErrorKind, ErrorName>> = {
  full: 'KAFKA_STORAGE_ERROR',
  'too-many-files': 'KAFKA_STORAGE_ERROR',
  io: 'KAFKA_STORAGE_ERROR',
  corrupt: 'KAFKA_STORAGE_ERROR',
  'wrong-cluster': 'INCONSISTENT_CLUSTER_ID',
  'wrong-node': 'KAFKA_STORAGE_ERROR',
  'not-formatted': 'KAFKA_STORAGE_ERROR',
  'duplicate-directory': 'KAFKA_STORAGE_ERROR',
  offline: 'KAFKA_STORAGE_ERROR',
}

/** Wraps a `DiskError` in a `StorageError`. Any other error is a bug and is rethrown. */
export function storageErrorOf(error: unknown, what: string): StorageError {
  if (error instanceof StorageError) return error
  if (!(error instanceof DiskError)) throw error
  const kind = error.kind === 'full' || error.kind === 'too-many-files' ? error.kind : 'io'
  return new StorageError(kind, `${what}: ${error.message}`, { cause: error })
}
