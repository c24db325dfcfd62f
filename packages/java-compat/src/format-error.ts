/** Thrown for an invalid date pattern, zone ID, regular expression or replacement string. */
export class JavaFormatError extends Error {
  /** The exception that Java throws in this case. Connect reports it in dead letter headers. */
  readonly javaClass: string

  constructor(message: string, options: ErrorOptions & { readonly javaClass?: string } = {}) {
    super(message, options)
    this.javaClass = options.javaClass ?? 'java.lang.IllegalArgumentException'
  }
}
