/** A date pattern, zone id, regular expression or replacement is not valid. */
export class JavaFormatError extends Error {
  /** The exception that Java throws in this case. Connect reports it in dead letter headers. */
  readonly javaClass: string

  constructor(message: string, options: ErrorOptions & { readonly javaClass?: string } = {}) {
    super(message, options)
    this.javaClass = options.javaClass ?? 'java.lang.IllegalArgumentException'
  }
}
