import { type ErrorName, errorTable } from './generated/errors.ts'

export type { ErrorName } from './generated/errors.ts'
export { errorCodes } from './generated/errors.ts'

const namesByCode = new Map<number, ErrorName>(
  (Object.keys(errorTable) as ErrorName[]).map((errorName) => [errorTable[errorName].code, errorName]),
)

/** An error with a Kafka error code. The message is `detail`, or the code's standard description by default. */
export class KafkaError extends Error {
  readonly errorName: ErrorName
  readonly code: number
  /** The same request may succeed later. */
  readonly retriable: boolean

  constructor(errorName: ErrorName, detail?: string, options?: { cause?: unknown }) {
    const { code, retriable, text } = errorTable[errorName]
    super(detail ?? text, options)
    this.name = 'KafkaError'
    this.errorName = errorName
    this.code = code
    this.retriable = retriable
  }

  /** Returns the error for a response's code: `undefined` for 0, and UNKNOWN_SERVER_ERROR for an unknown code. */
  static fromCode(code: number, detail?: string): KafkaError | undefined {
    return code === 0 ? undefined : new KafkaError(errorNameOf(code), detail)
  }
}

/** Returns the name of an error code, or UNKNOWN_SERVER_ERROR if the code is unknown. */
export function errorNameOf(code: number): ErrorName {
  return namesByCode.get(code) ?? 'UNKNOWN_SERVER_ERROR'
}

/** Returns the standard one-sentence description of an error, which most responses use as their error message. */
export function errorText(errorName: ErrorName): string {
  return errorTable[errorName].text
}
