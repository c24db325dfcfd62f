import { DecodeError, UnsupportedVersionError } from '@ottla/protocol'

/**
 * Whether an error means that a codec cannot decode the version or the bytes. Inspection tools report it and continue.
 */
export function isUndecodable(error: unknown): error is Error {
  return error instanceof DecodeError || error instanceof UnsupportedVersionError
}
