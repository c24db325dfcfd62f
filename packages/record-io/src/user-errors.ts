/** The user's request is invalid, for example an option, an expression or a line of input. */
export class UsageError extends Error {}

/** The data or resource to work on cannot be read or used. */
export class InputError extends Error {}
