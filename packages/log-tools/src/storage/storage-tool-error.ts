/** Stops `ottla storage` for a reason that the user can fix. The message says all there is to say. */
export class StorageToolError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'StorageToolError'
  }
}
