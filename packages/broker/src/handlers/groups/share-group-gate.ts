import { SHARE_VERSION } from '@ottla/metadata'
import { type ErrorName, errorCodes, errorNameOf, errorText, KafkaError } from '@ottla/protocol'
import type { OpenServices } from '../../access/broker-services.ts'

const DISABLED = 'Share groups are not enabled. Enable them with: ottla features upgrade --feature share.version=1'

/** Throws UNSUPPORTED_VERSION unless share groups are enabled in the cluster. */
export function requireShareGroups({ metadata }: OpenServices): void {
  if ((metadata.image.features.get(SHARE_VERSION) ?? 0) < 1) throw new KafkaError('UNSUPPORTED_VERSION', DISABLED)
}

export interface ErrorFields {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Converts an error, or none, to the `errorCode` and `errorMessage` fields of a share group response. */
export function errorFields(error: KafkaError | ErrorName | number | undefined): ErrorFields {
  if (error === undefined) return { errorCode: errorCodes.NONE, errorMessage: null }
  if (error instanceof KafkaError) return { errorCode: error.code, errorMessage: error.message }
  const errorName = typeof error === 'number' ? errorNameOf(error) : error
  return { errorCode: errorCodes[errorName], errorMessage: errorText(errorName) }
}

/**
 * Runs a handler and turns a `KafkaError` with a specific message into a response that carries the message. Other
 * errors are rethrown.
 */
export async function withErrorMessage<Response>(answer: () => Promise<Response>): Promise<Response | ErrorFields> {
  try {
    return await answer()
  } catch (error) {
    if (!(error instanceof KafkaError) || error.message === errorText(error.errorName)) throw error
    return errorFields(error)
  }
}
