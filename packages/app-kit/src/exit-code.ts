/** Exit codes of every command. */
export const exitCode = {
  done: 0,
  /** The operation failed because of a broker error, a disk error or invalid input. */
  failed: 1,
  /** The command line is invalid. */
  usage: 2,
  /** No broker or registry could be reached. */
  unreachable: 3,
} as const

export const exitCodesHelp = `Exit codes:
  0  success
  1  the operation failed; the message says why
  2  the command line is invalid
  3  no broker or registry could be reached`
