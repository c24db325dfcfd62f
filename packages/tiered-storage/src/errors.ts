/**
 * - `not-found`: the object does not exist.
 * - `corrupt`: the object exists, but its content is damaged.
 * - `denied`: the store rejected the credentials or the operation.
 * - `unavailable`: the store failed, throttled the request or did not respond.
 * - `settings`: the settings are invalid, or lack something that the operation needs.
 */
export type RemoteStorageErrorKind = 'not-found' | 'corrupt' | 'denied' | 'unavailable' | 'settings'

/** A failure of remote storage. It never means that an offset is out of range. */
export class RemoteStorageError extends Error {
  readonly kind: RemoteStorageErrorKind

  constructor(kind: RemoteStorageErrorKind, message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'RemoteStorageError'
    this.kind = kind
  }
}

export function corruptObject(key: string, problem: string, cause?: unknown): RemoteStorageError {
  return new RemoteStorageError('corrupt', `the remote object ${key} is corrupt: ${problem}`, { cause })
}

export function missingObject(key: string, cause?: unknown): RemoteStorageError {
  return new RemoteStorageError('not-found', `the remote object ${key} does not exist`, { cause })
}

export function hasKind(error: unknown, kind: RemoteStorageErrorKind): error is RemoteStorageError {
  return error instanceof RemoteStorageError && error.kind === kind
}
