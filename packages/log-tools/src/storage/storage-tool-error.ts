/** An `ottla storage` failure that the user can fix. Printing the message is enough; no stack trace is needed. */
export class StorageToolError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'StorageToolError'
  }
}
