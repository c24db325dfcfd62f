import { createErrorFromCode, errorCodes } from '@ottla/client/kafkajs/internals'

export { createErrorFromCode, errorCodes }

const UNSUPPORTED_VERSION = 35
const STALE = ['UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE', 'NOT_LEADER_FOR_PARTITION']

/** Whether an error code is a failure, which is any code but 0. */
export function failure(code: number): boolean {
  return code !== 0
}

/** Throws if the code is UNSUPPORTED_VERSION. */
export function failIfVersionNotSupported(code: number): void {
  if (code === UNSUPPORTED_VERSION) throw createErrorFromCode(code)
}

/** Whether an error means that the topic metadata must be refreshed. */
export function staleMetadata(error: { readonly type?: string }): boolean {
  return STALE.includes(error.type ?? '')
}

/** The default export of `kafkajs/src/protocol/error`. */
export default { createErrorFromCode, errorCodes, failure, failIfVersionNotSupported, staleMetadata }
