/** Thrown if the user's request is invalid, for example an option, an expression or a line of input. */
export class UsageError extends Error {}

/** Thrown if the data or resource to work on cannot be read or used. */
export class InputError extends Error {}
