import { createErrorFromCode, errorCodes } from '@ottla/client/kafkajs/internals'

export { createErrorFromCode, errorCodes }

const UNSUPPORTED_VERSION = 35
const STALE = ['UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE', 'NOT_LEADER_FOR_PARTITION']

export function failure(code: number): boolean {
  return code !== 0
}

export function failIfVersionNotSupported(code: number): void {
  if (code === UNSUPPORTED_VERSION) throw createErrorFromCode(code)
}

export function staleMetadata(error: { readonly type?: string }): boolean {
  return STALE.includes(error.type ?? '')
}

export default { createErrorFromCode, errorCodes, failure, failIfVersionNotSupported, staleMetadata }
