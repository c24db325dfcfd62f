/** What the user asked for is wrong: an option, an expression, a line of input. */
export class UsageError extends Error {}

/** What should be worked on cannot be read. */
export class InputError extends Error {}
