/** An error that the user can fix. Tools print it without a stack trace. */
export class ToolError extends Error {
  override readonly name = 'ToolError'
}
