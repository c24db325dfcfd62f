/** Confluent's error codes, on which clients and tools depend. The first three digits are the HTTP status. */
export const errorCodes = {
  subjectNotFound: 40401,
  versionNotFound: 40402,
  schemaNotFound: 40403,
  subjectSoftDeleted: 40404,
  subjectNotSoftDeleted: 40405,
  versionSoftDeleted: 40406,
  versionNotSoftDeleted: 40407,
  subjectLevelNotFound: 40408,
  subjectModeNotFound: 40409,
  associationNotFound: 40410,
  keyNotFound: 40470,
  keyNotSoftDeleted: 40471,
  keySoftDeleted: 40472,
  incompatible: 40901,
  resourceAssociated: 40903,
  subjectAssociated: 40904,
  subjectStronglyAssociated: 40905,
  noActiveVersion: 40907,
  associationFrozen: 40908,
  keyExists: 40971,
  invalidSchema: 42201,
  invalidVersion: 42202,
  invalidLevel: 42203,
  invalidMode: 42204,
  notPermitted: 42205,
  referenced: 42206,
  invalidSubject: 42208,
  tooLarge: 42209,
  invalidRuleSet: 42210,
  contextNotEmpty: 42211,
  invalidAssociation: 42212,
  invalidKey: 42271,
  keyReferenced: 42272,
  storeFailed: 50001,
  storeTimedOut: 50002,
  forwardingFailed: 50003,
  noLeader: 50004,
  keyNotGenerated: 50070,
} as const

export type RegistryErrorName = keyof typeof errorCodes

/** Returns `text`, which names something of `subject`, or a placeholder if the client may not read that subject. */
export type Mention = (subject: string, text: string) => string

/** An error for a request that the registry rejects. Its message is sent to the client. */
export class RegistryError extends Error {
  readonly errorName: RegistryErrorName
  readonly #format: (mention: Mention) => string

  /** A message that names a subject or topic that the request did not name must be a function. */
  constructor(errorName: RegistryErrorName, message: string | ((mention: Mention) => string), options?: ErrorOptions) {
    const format = typeof message === 'string' ? () => message : message
    super(
      format((_subject, text) => text),
      options,
    )
    this.name = 'RegistryError'
    this.errorName = errorName
    this.#format = format
  }

  get code(): number {
    return errorCodes[this.errorName]
  }

  /** Returns this error without the names that lists would hide from the client. */
  forReader(mayRead: (subject: string) => boolean): RegistryError {
    const message = this.#format((subject, text) => (mayRead(subject) ? text : 'one that you may not read'))
    return message === this.message ? this : new RegistryError(this.errorName, message)
  }
}
